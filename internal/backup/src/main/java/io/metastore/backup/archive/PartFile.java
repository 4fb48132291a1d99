package io.metastore.backup.archive;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.PrivateFiles;
import io.metastore.backup.DiskRoom;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File that gets its name when it is complete and on the disk. Before, it has a temporary name, and
 * is removed when this is closed. A killed process leaves it to the next one of the same member.
 */
final class PartFile implements Closeable {
  /** End of all temporary names. */
  static final String SUFFIX = ".part";

  private static final Logger LOG = LoggerFactory.getLogger(PartFile.class);

  private final Path folder;
  private final Path temporary;
  private final FileChannel channel;
  private final OutputStream out;

  /**
   * Begins a file.
   *
   * @param name temporary name without the suffix; only one writer uses it
   */
  PartFile(Path folder, String name) throws IOException {
    this.folder = folder;
    this.temporary = folder.resolve(name + SUFFIX);
    // Snapshots and the log contain the hashes of passwords.
    channel =
        PrivateFiles.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE);
    // The archive may be on the disk of a member, which stops if the disk is full.
    OutputStream guarded = new DiskRoom(folder).guard(Channels.newOutputStream(channel));
    out = new BufferedOutputStream(guarded);
  }

  OutputStream stream() {
    return out;
  }

  /** Gives the file its name, durably. Replaces a file with this name, which has the same data. */
  void complete(String name) throws IOException {
    out.flush();
    channel.force(true);
    channel.close();
    DurableFiles.rename(temporary, folder.resolve(name));
    try {
      DurableFiles.syncDirectory(folder);
    } catch (IOException e) {
      // Mounted buckets and some network file systems cannot do this. The manifest, which follows,
      // says what is complete, and every reader checks the files.
      LOG.debug("folder {} cannot be forced to the disk", folder, e);
    }
  }

  /** Removes the file unless it is complete. */
  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(temporary);
  }
}
