package io.metastore.raft.ratis.file;

import io.metastore.api.file.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** The intact entries of a segment file, whatever has happened to the rest of it. Immutable. */
final class SegmentRemains {
  private static final int BLOCK_BYTES = 4096;

  /** Stands for a byte that the disk refuses. Unlike a zero, no crash explains it. */
  private static final byte UNREADABLE = -1;

  /** Entries that follow one another, from one offset to another. */
  record Run(long first, long next, int from, int to) {}

  private final byte[] bytes;
  private final boolean readable;
  private final List<Run> runs = new ArrayList<>();

  private SegmentRemains(LogSegmentFile file, byte[] bytes, boolean readable) {
    this.bytes = bytes;
    this.readable = readable;
    int at = 0;
    while (at < bytes.length) {
      long index = LogSegmentFile.claimedIndex(bytes, at);
      int end =
          index < file.first() || index > file.last() ? -1 : LogSegmentFile.wholeRecord(bytes, at);
      if (end < 0) {
        at++;
      } else {
        boolean continues =
            !runs.isEmpty() && runs.getLast().to() == at && runs.getLast().next() == index;
        Run before = continues ? runs.removeLast() : new Run(index, index, at, at);
        runs.add(new Run(before.first(), index + 1, before.from(), end));
        at = end;
      }
    }
  }

  /** Reads a file, except the blocks that the disk refuses. */
  static SegmentRemains of(LogSegmentFile file) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(file.path().toFile(), "r")) {
      byte[] bytes = new byte[Math.toIntExact(in.length())];
      boolean readable = true;
      for (int at = 0; at < bytes.length; at += BLOCK_BYTES) {
        int length = Math.min(BLOCK_BYTES, bytes.length - at);
        try {
          in.seek(at);
          in.readFully(bytes, at, length);
        } catch (IOException badSector) {
          Arrays.fill(bytes, at, at + length, UNREADABLE);
          readable = false;
        }
      }
      return new SegmentRemains(file, bytes, readable);
    }
  }

  /** Returns the runs, in the order of the file. */
  List<Run> runs() {
    return runs;
  }

  /** Returns false if the disk has refused a block. It may deliver that block later. */
  boolean isReadable() {
    return readable;
  }

  /** Returns true if something other than zeros follows the last intact entry. */
  boolean hasBrokenEnd() {
    return !LogSegmentFile.isZero(bytes, endOfRuns(), bytes.length);
  }

  /** Returns true if that is one record, whose size and index show that it was this entry. */
  boolean endsWithBroken(long index) {
    int at = endOfRuns();
    long end = LogSegmentFile.claimedIndex(bytes, at) == index ? LogSegmentFile.end(bytes, at) : -1;
    return end > 0 && end <= bytes.length && LogSegmentFile.isZero(bytes, (int) end, bytes.length);
  }

  private int endOfRuns() {
    return runs.isEmpty() ? LogSegmentFile.HEADER_BYTES : runs.getLast().to();
  }

  /** Passes the entries of a run to a visitor. */
  void forEach(Run run, LogFiles.Visitor visitor) throws IOException {
    for (int at = run.from(); at < run.to(); at = (int) LogSegmentFile.end(bytes, at)) {
      visitor.entry(
          LogEntryProto.parseDelimitedFrom(new ByteArrayInputStream(bytes, at, run.to() - at)));
    }
  }

  /** Writes a segment with a run and all that follows it, durably except for its name. */
  void writeFrom(Run run, Path path) throws IOException {
    Files.deleteIfExists(path);
    LogSegmentFile.write(path, List.of());
    try (OutputStream out = Files.newOutputStream(path, StandardOpenOption.APPEND)) {
      out.write(bytes, run.from(), bytes.length - run.from());
    }
    DurableFiles.syncContent(path);
  }
}
