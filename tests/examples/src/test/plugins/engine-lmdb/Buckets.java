package example.lmdb;

import io.metastore.api.storage.Keyspace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/** LMDB's keys are short. So its entry is a bucket with all keys that have the same beginning. */
final class Buckets {
  private static final int PREFIX_BYTES = 500;

  private Buckets() {}

  static byte[] name(Keyspace keyspace, byte[] key) {
    int length = Math.min(key.length, PREFIX_BYTES);
    return ByteBuffer.allocate(1 + length)
        .put((byte) keyspace.ordinal())
        .put(key, 0, length)
        .array();
  }

  /** Takes null for a bucket that does not exist. */
  static NavigableMap<byte[], byte[]> decode(byte[] bucket) {
    NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    ByteBuffer in = ByteBuffer.wrap(bucket == null ? new byte[0] : bucket);
    while (in.hasRemaining()) {
      entries.put(next(in), next(in));
    }
    return entries;
  }

  private static byte[] next(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }

  static byte[] encode(NavigableMap<byte[], byte[]> entries) {
    ByteBuffer out =
        ByteBuffer.allocate(
            entries.entrySet().stream()
                .mapToInt(entry -> 8 + entry.getKey().length + entry.getValue().length)
                .sum());
    entries.forEach(
        (key, value) -> out.putInt(key.length).put(key).putInt(value.length).put(value));
    return out.array();
  }
}
