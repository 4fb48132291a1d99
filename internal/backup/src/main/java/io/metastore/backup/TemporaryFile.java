package io.metastore.backup;

import io.metastore.protocol.file.SteadyStream;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Temporary file beside the data of a running member. It has no name after it is created, so that
 * nothing is left of it, whatever happens to the process. It leaves {@link DiskRoom} to the member.
 * A slow reader may keep it for long, so it is discarded if the member needs its room later. Reads
 * and writes then fail with a {@link java.nio.channels.ClosedChannelException}.
 *
 * <p>It is written to its end first, and read afterwards. Belongs to one thread at a time.
 */
public final class TemporaryFile extends OutputStream {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryFile.class);
  private static final Set<TemporaryFile> OPEN = ConcurrentHashMap.newKeySet();

  private final DiskRoom room;
  private final FileChannel file;
  private final SteadyStream stream;
  private long size;

  private TemporaryFile(DiskRoom room, FileChannel file) {
    this.room = room;
    this.file = file;
    this.stream = new SteadyStream(file);
  }

  /** Creates an empty file in a directory, which exists. */
  public static TemporaryFile in(Path directory) throws IOException {
    TemporaryFile created =
        new TemporaryFile(
            new DiskRoom(directory),
            FileChannel.open(
                Files.createTempFile(directory, "backup", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE));
    OPEN.add(created);
    return created;
  }

  /** Discards files on a file system for as long as their room is needed. Thread-safe. */
  static void giveWayOn(long device) {
    for (TemporaryFile open : OPEN) {
      if (open.room.isNeededOn(device)) {
        LogLine.warn(LOG)
            .addKeyValue("because", open.room.refusal())
            .log("a backup is aborted to free disk space for puts");
        try {
          open.close();
        } catch (IOException e) {
          LOG.warn("temporary file of a backup cannot be closed", e);
        }
      }
    }
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  /**
   * Appends bytes.
   *
   * @throws IOException if the disk fails, or would have too little room for others
   */
  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    room.take(length);
    stream.write(from, offset, length);
    size += length;
  }

  /** Returns the number of bytes in the file. */
  public long size() {
    return size;
  }

  /** Returns the file for reading at any position. */
  public FileChannel channel() {
    return file;
  }

  @Override
  public void close() throws IOException {
    OPEN.remove(this);
    file.close();
  }
}
