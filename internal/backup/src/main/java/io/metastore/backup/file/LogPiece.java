package io.metastore.backup.file;

import io.metastore.backup.BackupException;
import io.metastore.backup.location.Location;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.LogPieceHeader;
import io.metastore.core.message.LogPosition;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Part of a cluster's log in a file that was read to its end; see the package's description.
 *
 * @param end the last entry
 */
public record LogPiece(LogPieceHeader header, LogPosition end) {
  private static final byte[] START = "MetaStore log 1\n".getBytes(StandardCharsets.US_ASCII);
  private static final int BUFFER_BYTES = 1 << 16;

  /** Receiver of log entries. */
  @FunctionalInterface
  public interface Entries {
    /** Receives the next entry. */
    void add(ArchivedEntry entry) throws IOException;
  }

  /** Writer of a file. Belongs to one thread. */
  public static final class Writer implements AutoCloseable {
    private final BlockWriter blocks;

    /** Begins a file in a stream, which stays open. */
    public Writer(OutputStream out, LogPieceHeader header) throws IOException {
      out.write(START);
      blocks = new BlockWriter(out);
      blocks.add(BlockKind.HEADER, header);
    }

    /** Adds an entry, after all with lower indexes. */
    public void add(ArchivedEntry entry) throws IOException {
      blocks.add(BlockKind.ENTRIES, entry);
    }

    /** Writes the end of the file. */
    public void finish(LogPosition end) throws IOException {
      blocks.add(BlockKind.MARK, end);
      blocks.finish();
    }

    /** Frees the compressor. Does not close the stream. */
    @Override
    public void close() {
      blocks.close();
    }
  }

  /**
   * Reads a file.
   *
   * @param entries receives each entry
   * @throws BackupException if the file is incomplete or damaged; some entries may have been passed
   */
  public static LogPiece read(Location file, Entries entries) throws IOException {
    try (InputStream in = new BufferedInputStream(file.read(), BUFFER_BYTES)) {
      if (!FirstLine.read(file, in, START)) {
        throw new BackupException(file + " is not a part of a log, or is damaged at its beginning");
      }
      try (BlockReader blocks = new BlockReader(file.toString(), in, START.length)) {
        return read(blocks, entries);
      }
    }
  }

  private static LogPiece read(BlockReader blocks, Entries entries) throws IOException {
    LogPieceHeader header = blocks.header(LogPieceHeader.parser());
    Optional<LogPosition> end = Optional.empty();
    while (true) {
      switch (blocks.next()) {
        case HEADER, LEASES, VERSIONS, ORIGINS -> throw blocks.damaged();
        case ENTRIES -> blocks.forEach(ArchivedEntry.parser(), entries::add);
        case MARK -> end = Optional.of(blocks.record(LogPosition.parser()));
        case END -> {
          blocks.requireEnd();
          return new LogPiece(header, end.orElseThrow(blocks::damaged));
        }
      }
    }
  }
}
