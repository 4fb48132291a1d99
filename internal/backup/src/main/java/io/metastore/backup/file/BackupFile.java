package io.metastore.backup.file;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.OriginRecord;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Backup in MetaStore's own format; see the package's description. */
public final class BackupFile implements BackupSource {
  private static final String NAME = "MetaStore backup ";
  private static final byte[] START = (NAME + "1\n").getBytes(StandardCharsets.US_ASCII);
  private static final byte[] START_WITH_ORIGINS =
      (NAME + "2\nrelease=0.2.0\n").getBytes(StandardCharsets.US_ASCII);
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path file;
  private final BackupHeader header;

  private BackupFile(Path file, BackupHeader header) {
    this.file = file;
    this.header = header;
  }

  /** Receiver of the records of one block. */
  @FunctionalInterface
  private interface Records<T> {
    void add(T record) throws IOException;
  }

  /** Returns true if a file with these first bytes has this format, in any version. */
  public static boolean isOne(byte[] start) {
    return new String(start, StandardCharsets.ISO_8859_1).startsWith(NAME);
  }

  /**
   * Opens a file. Only the header is read.
   *
   * @throws BackupException if the file has another format, or its header is damaged
   */
  public static BackupFile open(Path file) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
        BlockReader blocks = blocks(file, in)) {
      return new BackupFile(file, header(blocks));
    }
  }

  private static BlockReader blocks(Path file, InputStream in) throws IOException {
    in.mark(START_WITH_ORIGINS.length);
    byte[] start = in.readNBytes(START_WITH_ORIGINS.length);
    int differing = Arrays.mismatch(start, START_WITH_ORIGINS);
    if (differing < 0) {
      return new BlockReader(file.toString(), in, start.length);
    }
    in.reset();
    // Version 2 with another second line is damaged, and not of a newer release.
    if (differing >= START.length || !FirstLine.read(file, in, START)) {
      throw new BackupException(
          file + " is not a backup of MetaStore, or is damaged at its beginning");
    }
    return new BlockReader(file.toString(), in, START.length);
  }

  private static BackupHeader header(BlockReader blocks) throws IOException {
    CodedInputStream records = blocks.next();
    if (blocks.kind() != BlockKind.HEADER) {
      throw blocks.damaged();
    }
    return read(records, BackupHeader.parser(), blocks);
  }

  /**
   * Reads the next record of a block.
   *
   * @throws BackupException if it cannot be decoded
   */
  static <T extends MessageLite> T read(
      CodedInputStream records, Parser<T> parser, BlockReader blocks) throws IOException {
    try {
      return records.readMessage(parser, ExtensionRegistryLite.getEmptyRegistry());
    } catch (InvalidProtocolBufferException e) {
      throw blocks.damaged(e);
    }
  }

  @Override
  public BackupHeader header() {
    return header;
  }

  @Override
  public void copyTo(BackupSink sink) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
        BlockReader blocks = blocks(file, in)) {
      if (!header(blocks).equals(header)) {
        throw new BackupException(file + " was replaced while it was read");
      }
      while (true) {
        CodedInputStream records = blocks.next();
        switch (blocks.kind()) {
          case HEADER, ENTRIES, MARK -> throw blocks.damaged();
          case LEASES -> copy(records, BackupLease.parser(), sink::lease, blocks);
          case VERSIONS -> copy(records, BackupVersion.parser(), sink::version, blocks);
          case ORIGINS -> copy(records, OriginRecord.parser(), sink::origin, blocks);
          case END -> {
            blocks.requireEnd();
            return;
          }
        }
      }
    }
  }

  private static <T extends MessageLite> void copy(
      CodedInputStream records, Parser<T> parser, Records<T> sink, BlockReader blocks)
      throws IOException {
    while (!records.isAtEnd()) {
      sink.add(read(records, parser, blocks));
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
