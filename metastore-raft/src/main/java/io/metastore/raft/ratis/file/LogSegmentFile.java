package io.metastore.raft.ratis.file;

import io.metastore.api.file.DurableFiles;
import io.metastore.raft.options.StartException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/**
 * Segment of the log in a file, as Ratis 3.3.1 writes it ({@code SegmentedRaftLogOutputStream}).
 * The file has a header, records, and preallocated zeros. A record is the size of the entry as a
 * varint, the entry, and a CRC-32C over both.
 *
 * <p>Ratis forces a record, and so all before it, to disk before the entry is acknowledged. A crash
 * therefore damages only entries that were never acknowledged, at the end of the last file. It
 * leaves one of these states, as in etcd ({@code wal/decoder.go}, {@code isTornEntry}):
 *
 * <pre>
 *   … | record | reco0000000 0000000000…   zeros from some byte on: killed while writing
 *   … | record | re…000…000…d | …          zeros in a whole sector: power failure while writing
 *   … | record | re                        end of the file: killed, or power failure
 * </pre>
 *
 * @param path path of the file
 * @param first index of the first entry, according to the name
 * @param last index of the last entry, according to the name; {@link #OPEN} if the file is open for
 *     appending
 */
record LogSegmentFile(Path path, long first, long last) {
  /** Last index of a file that is open for appending. */
  static final long OPEN = Long.MAX_VALUE;

  private static final Pattern NAME = Pattern.compile("log_(?:(\\d+)-(\\d+)|inprogress_(\\d+))");
  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  static final int HEADER_BYTES = HEADER.length;
  private static final int SIZE_BYTES_MAX = 5;
  private static final int CHECKSUM_BYTES = 4;
  private static final int SECTOR_BYTES = 512;
  private static final int INDEX_TAG =
      LogEntryProto.INDEX_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;
  private static final int TERM_TAG =
      LogEntryProto.TERM_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;

  /**
   * Content of a segment file.
   *
   * @param next index after the last complete entry
   * @param end offset after the last complete entry
   * @param torn whether a partly written entry follows
   */
  record Content(long next, int end, boolean torn) {}

  /** Returns the segment with a file's name; empty if the file is no segment. */
  static Optional<LogSegmentFile> of(Path path) {
    Matcher name = NAME.matcher(path.getFileName().toString());
    if (!name.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        name.group(1) == null
            ? new LogSegmentFile(path, Long.parseLong(name.group(3)), OPEN)
            : new LogSegmentFile(
                path, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
  }

  /** Creates an open segment with entries, durably except for its name in the folder. */
  static void create(Path folder, List<LogEntryProto> entries) throws IOException {
    write(folder.resolve("log_inprogress_" + entries.getFirst().getIndex()), entries);
  }

  /** Creates a segment file with entries, durably except for its name in the folder. */
  static void write(Path path, List<LogEntryProto> entries) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes(HEADER);
    for (LogEntryProto entry : entries) {
      ByteArrayOutputStream record = new ByteArrayOutputStream();
      entry.writeDelimitedTo(record);
      CRC32C checksum = new CRC32C();
      checksum.update(record.toByteArray());
      file.writeBytes(record.toByteArray());
      file.writeBytes(
          ByteBuffer.allocate(CHECKSUM_BYTES).putInt((int) checksum.getValue()).array());
    }
    Files.write(path, file.toByteArray(), StandardOpenOption.CREATE_NEW);
    DurableFiles.syncContent(path);
  }

  boolean isOpen() {
    return last == OPEN;
  }

  /**
   * Reads the file to its end.
   *
   * @throws StartException if the file has damage that no crash can cause
   */
  Content read() throws IOException, StartException {
    byte[] bytes = Files.readAllBytes(path);
    if (!Arrays.equals(HEADER, Arrays.copyOf(bytes, HEADER.length))) {
      return withoutHeader(bytes);
    }
    int at = HEADER.length;
    long next = first;
    while (next <= last) {
      int end = wholeRecord(bytes, at);
      if (end < 0) {
        break;
      }
      if (index(bytes, at) != next) {
        throw damaged(at);
      }
      at = end;
      next++;
    }
    if (next > last) {
      return new Content(next, at, false);
    }
    boolean torn = !isZero(bytes, at, bytes.length);
    // Ratis removes the preallocated zeros before it renames a closed file.
    if (isOpen() ? torn && !isPartlyWritten(bytes, at) : at < bytes.length || next == first) {
      throw damaged(at);
    }
    return new Content(next, at, torn);
  }

  /**
   * Passes the entries to a visitor, after {@link #read} has found them intact.
   *
   * @param until index of the last entry to pass, which the file has
   */
  void forEach(long until, LogFiles.Visitor visitor) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(Files.readAllBytes(path));
    in.skipRawBytes(HEADER.length);
    for (long index = first; index <= until; index++) {
      visitor.entry(LogEntryProto.parseFrom(in.readByteArray()));
      in.skipRawBytes(CHECKSUM_BYTES);
    }
  }

  /**
   * Reads a file without a complete header. It can only be a new, empty one, because the header is
   * forced to disk before the first record is written.
   */
  private Content withoutHeader(byte[] bytes) throws StartException {
    int matching = Math.max(0, Arrays.mismatch(bytes, HEADER));
    if (!isOpen() || !isZero(bytes, matching, bytes.length)) {
      throw damaged(matching);
    }
    return new Content(first, 0, false);
  }

  private StartException damaged(int at) {
    return StartException.damaged(path + " is damaged at byte " + at);
  }

  /** Returns the end of the record at an offset; -1 if there is no intact record. */
  static int wholeRecord(byte[] bytes, int at) {
    long end = end(bytes, at);
    boolean whole =
        end >= 0 && end <= bytes.length && checksum(bytes, at, end) == stored(bytes, end);
    return whole ? (int) end : -1;
  }

  /**
   * Returns the end of the record at an offset according to its size field. It may be beyond the
   * end of the file; -1 if the size is invalid.
   */
  static long end(byte[] bytes, int at) {
    long size = 0;
    for (int i = 0; i < SIZE_BYTES_MAX; i++) {
      if (at + i == bytes.length) {
        return Long.MAX_VALUE;
      }
      byte next = bytes[at + i];
      size |= (long) (next & 0x7F) << (7 * i);
      if (next >= 0) {
        return size == 0 ? -1 : at + i + 1 + size + CHECKSUM_BYTES;
      }
    }
    return -1;
  }

  private static int checksum(byte[] bytes, int at, long end) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, at, (int) end - CHECKSUM_BYTES - at);
    return (int) checksum.getValue();
  }

  private static int stored(byte[] bytes, long end) {
    return ByteBuffer.wrap(bytes).getInt((int) end - CHECKSUM_BYTES);
  }

  /** Returns the index that the bytes at an offset claim as a record; -1 if they begin none. */
  static long claimedIndex(byte[] bytes, int at) {
    int tag = at;
    while (tag < Math.min(bytes.length, at + SIZE_BYTES_MAX) && bytes[tag] < 0) {
      tag++;
    }
    try {
      return tag + 1 < bytes.length && bytes[tag + 1] == TERM_TAG ? index(bytes, at) : -1;
    } catch (IOException malformed) {
      return -1;
    }
  }

  private static long index(byte[] bytes, int at) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(bytes, at, bytes.length - at);
    var _ = in.readRawVarint32();
    int tag = in.readTag();
    if (tag == TERM_TAG) {
      var _ = in.readUInt64();
      tag = in.readTag();
    }
    // Protobuf omits an index of 0.
    return tag == INDEX_TAG ? in.readUInt64() : 0;
  }

  /** Returns true if the bytes at an offset are one of the states that a crash leaves. */
  private static boolean isPartlyWritten(byte[] bytes, int at) {
    long end = end(bytes, at);
    if (end > bytes.length || (end >= 0 && endsInZeros(bytes, at, end))) {
      return true;
    }
    // Without a valid size, only the sector of the size field can be checked.
    long until = end < 0 ? at + 1 : end;
    for (int from = at; from < until; ) {
      int to = (from / SECTOR_BYTES + 1) * SECTOR_BYTES;
      if (isZero(bytes, from, (int) Math.min(to, end < 0 ? bytes.length : end))) {
        return true;
      }
      from = to;
    }
    return false;
  }

  /** Returns true if a record, and all after it, is zero from some byte on. */
  private static boolean endsInZeros(byte[] bytes, int at, long end) {
    if (!isZero(bytes, (int) end, bytes.length)) {
      return false;
    }
    int stored = stored(bytes, end);
    int checksum = checksum(bytes, at, end);
    for (int missing = 1; missing < CHECKSUM_BYTES; missing++) {
      if (stored == (checksum & (-1 << (missing * Byte.SIZE)))) {
        return true;
      }
    }
    return stored == 0;
  }

  static boolean isZero(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }
}
