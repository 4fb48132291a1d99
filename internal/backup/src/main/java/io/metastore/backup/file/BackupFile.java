package io.metastore.backup.file;

import io.metastore.api.file.DurableFiles;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.backup.location.Location;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.CheckpointEntry;
import io.metastore.core.message.OriginRecord;
import io.metastore.protocol.file.SteadyStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** Backup in MetaStore's own format; see the package's description. */
public final class BackupFile implements BackupSource {
  private static final String NAME = "MetaStore backup ";
  private static final byte[] START = (NAME + "1\n").getBytes(StandardCharsets.US_ASCII);
  private static final byte[] START_WITH_ORIGINS =
      (NAME + "2\nrelease=0.2.0\n").getBytes(StandardCharsets.US_ASCII);
  private static final byte[] START_OF_CHECKPOINT =
      (NAME + "3\nrelease=0.5.0\n").getBytes(StandardCharsets.US_ASCII);
  private static final int BUFFER_BYTES = 1 << 16;

  private final Location file;
  private final BackupHeader header;

  private BackupFile(Location file, BackupHeader header) {
    this.file = file;
    this.header = header;
  }

  /** Returns true if a file with these first bytes has this format, in any version. */
  public static boolean isOne(byte[] start) {
    return new String(start, StandardCharsets.ISO_8859_1).startsWith(NAME);
  }

  /** Opens a local file, as the other method does. */
  public static BackupFile open(Path file) throws IOException {
    return open(Location.ofFile(file));
  }

  /**
   * Opens a file. Only the header is read.
   *
   * @throws BackupException if the file has another format, or its header is damaged
   */
  public static BackupFile open(Location file) throws IOException {
    try (InputStream in = new BufferedInputStream(file.read(), BUFFER_BYTES);
        BlockReader blocks = blocks(file, in)) {
      return new BackupFile(file, blocks.header(BackupHeader.parser()));
    }
  }

  private static BlockReader blocks(Location file, InputStream in) throws IOException {
    in.mark(START_WITH_ORIGINS.length);
    byte[] start = in.readNBytes(START_WITH_ORIGINS.length);
    if (Arrays.equals(start, START_WITH_ORIGINS) || Arrays.equals(start, START_OF_CHECKPOINT)) {
      return new BlockReader(file.toString(), in, start.length);
    }
    in.reset();
    int differing =
        Math.max(
            Arrays.mismatch(start, START_WITH_ORIGINS),
            Arrays.mismatch(start, START_OF_CHECKPOINT));
    // A known version with another second line is damaged, and not of a newer release.
    if (differing >= START.length || !FirstLine.read(file, in, START)) {
      throw new BackupException(
          file + " is not a backup of MetaStore, or is damaged at its beginning");
    }
    return new BlockReader(file.toString(), in, START.length);
  }

  @Override
  public BackupHeader header() {
    return header;
  }

  /**
   * Returns true if the backup has the files of a checkpoint. Only their engine can read the
   * records, so such a backup has {@link #unpack} instead of {@link #copyTo}.
   */
  public boolean isCheckpoint() {
    return !header.getEngine().isEmpty();
  }

  /**
   * Reads the backup to its end.
   *
   * @throws BackupException if it is damaged
   */
  public void verify() throws IOException {
    if (isCheckpoint()) {
      copyFiles(name -> OutputStream.nullOutputStream());
    } else {
      copyTo(BackupSink.NOWHERE);
    }
  }

  /**
   * Writes the files of the checkpoint into a new folder, durably.
   *
   * @throws BackupException if one is damaged or missing
   */
  public void unpack(CheckpointFolder folder) throws IOException {
    copyFiles(name -> new SteadyStream(folder.create(name)));
    for (CheckpointEntry entry : header.getFilesList()) {
      DurableFiles.syncContent(folder.resolve(entry.getName()));
    }
  }

  private void copyFiles(FileCopier.Receiver receiver) throws IOException {
    FileCopier contents = new FileCopier();
    boolean shared = header.getFilesList().stream().anyMatch(one -> !one.getSha256().isEmpty());
    try (InputStream in = new BufferedInputStream(file.read(), BUFFER_BYTES);
        BlockReader blocks = blocks(file, in)) {
      requireSameHeader(blocks);
      if (blocks.next() != BlockKind.END) {
        throw blocks.damaged();
      }
      if (!shared) {
        for (CheckpointEntry entry : header.getFilesList()) {
          contents.readAppended(file, in, entry, receiver);
        }
      }
      blocks.requireEnd();
    }
    if (shared) {
      for (CheckpointEntry entry : header.getFilesList()) {
        contents.readShared(file.sibling(FileCopier.sharedName(entry)), entry, receiver);
      }
    }
  }

  private void requireSameHeader(BlockReader blocks) throws IOException {
    if (!blocks.header(BackupHeader.parser()).equals(header)) {
      throw new BackupException(file + " was replaced while it was read");
    }
  }

  @Override
  public void copyTo(BackupSink sink) throws IOException {
    if (isCheckpoint()) {
      throw new BackupException(file + " can only be read by the engine " + header.getEngine());
    }
    try (InputStream in = new BufferedInputStream(file.read(), BUFFER_BYTES);
        BlockReader blocks = blocks(file, in)) {
      requireSameHeader(blocks);
      while (true) {
        switch (blocks.next()) {
          case HEADER, ENTRIES, MARK -> throw blocks.damaged();
          case LEASES -> blocks.forEach(BackupLease.parser(), sink::lease);
          case VERSIONS -> blocks.forEach(BackupVersion.parser(), sink::version);
          case ORIGINS -> blocks.forEach(OriginRecord.parser(), sink::origin);
          case END -> {
            blocks.requireEnd();
            return;
          }
        }
      }
    }
  }

  /** Writes the list of a checkpoint's files to a stream, which stays open. */
  public static void writeManifest(BackupHeader header, OutputStream out) throws IOException {
    out.write(START_OF_CHECKPOINT);
    try (BlockWriter blocks = new BlockWriter(out)) {
      blocks.add(BlockKind.HEADER, header);
      blocks.finish();
    }
  }

  /** Writes a backup to a stream, which stays open. */
  public static void write(BackupSource backup, OutputStream out) throws IOException {
    out.write(backup.header().getRevisionMicros() == 0 ? START : START_WITH_ORIGINS);
    try (BlockWriter blocks = new BlockWriter(out)) {
      blocks.add(BlockKind.HEADER, backup.header());
      backup.copyTo(blocks);
      blocks.finish();
    }
  }
}
