package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.message.RangeRequest;
import java.util.Arrays;

/** Converter from etcd's pair of {@code key} and {@code range_end} to a range of keys. */
public final class KeyRanges {
  private static final ByteString OPEN_END = ByteString.copyFrom(new byte[] {0});

  private KeyRanges() {}

  /** Returns true if the pair stands for a single key. */
  public static boolean isSingle(ByteString rangeEnd) {
    return rangeEnd.isEmpty();
  }

  /** Returns the range of a pair, which may stand for a single key or for a range. */
  public static KeyRange covered(ByteString key, ByteString rangeEnd) {
    if (!isSingle(rangeEnd)) {
      return of(key, rangeEnd);
    }
    byte[] from = key.toByteArray();
    return KeyRange.of(from, Arrays.copyOf(from, from.length + 1));
  }

  /** Returns the part of a range that a scan has yet to pass when it is at a key. */
  public static KeyRange beyond(KeyRange range, byte[] key, ScanDirection direction) {
    return direction == ScanDirection.FORWARD
        ? new KeyRange(Arrays.copyOf(key, key.length + 1), range.to())
        : KeyRange.of(range.from(), key);
  }

  /**
   * Returns true if the range contains every possible key. The smallest key is a single zero byte.
   */
  public static boolean isEverything(KeyRange range) {
    return range.to().isEmpty()
        && (range.from().length == 0 || (range.from().length == 1 && range.from()[0] == 0));
  }

  /**
   * Returns the range of a pair that does not stand for a single key. The end {@code "\0"} stands
   * for no upper bound.
   */
  public static KeyRange of(ByteString key, ByteString rangeEnd) {
    return rangeEnd.equals(OPEN_END)
        ? KeyRange.from(key.toByteArray())
        : KeyRange.of(key.toByteArray(), rangeEnd.toByteArray());
  }

  /** Returns true if a request leaves out keys by their revisions. */
  public static boolean filters(RangeRequest request) {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }
}
