package io.metastore.core.apply;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Codec for entries that share one position in the log: each follows its length in four bytes. They
 * come from different members, and are applied in this order.
 */
public final class EntryGroup {
  private EntryGroup() {}

  /** Joins entries. */
  public static byte[] join(List<byte[]> entries) {
    return join(entries, 0);
  }

  /**
   * Joins entries, and gives the first one the time of all.
   *
   * @param timeMicros microseconds since 1970; 0 for no time
   */
  public static byte[] join(List<byte[]> entries, long timeMicros) {
    byte[] time = EntryCodec.timeField(timeMicros);
    int bytes = time.length;
    for (byte[] entry : entries) {
      bytes += Integer.BYTES + entry.length;
    }
    ByteBuffer joined = ByteBuffer.allocate(bytes);
    for (byte[] entry : entries) {
      if (joined.position() == 0 && time.length > 0) {
        int header = Math.min(EntryCodec.HEADER_BYTES, entry.length);
        joined.putInt(entry.length + time.length).put(entry, 0, header);
        joined.put(time).put(entry, header, entry.length - header);
      } else {
        joined.putInt(entry.length).put(entry);
      }
    }
    return joined.array();
  }

  /**
   * Returns the entries of a group as parts of its buffer.
   *
   * @throws IllegalStateException if the bytes are not a group
   */
  public static List<ByteBuffer> split(ByteBuffer group) {
    ByteBuffer in = group.slice();
    List<ByteBuffer> entries = new ArrayList<>(3);
    while (in.hasRemaining()) {
      int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
      if (length < 0 || length > in.remaining()) {
        throw new IllegalStateException(
            "a log entry of " + group.remaining() + " bytes is not a group of entries");
      }
      entries.add(in.slice(in.position(), length));
      in.position(in.position() + length);
    }
    return entries;
  }
}
