package io.metastore.backup.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Element of a page that is written. Nothing compares elements, so the arrays are not wrapped.
 *
 * @param link in a branch page, the page that begins with the key; in a leaf page, the element's
 *     flags
 * @param valueBytes size of the value
 * @param value empty if only the size is needed, and in a branch page. In a sorter, it may be a
 *     shorter reference to the value
 */
@SuppressWarnings("ArrayRecordComponent")
record Element(long link, byte[] key, int valueBytes, byte[] value) {
  private static final byte[] NOTHING = {};

  /** Returns an entry of a bucket. */
  static Element entry(byte[] key, byte[] value) {
    return new Element(0, key, value.length, value);
  }

  /** Returns an entry of which only the size matters. */
  static Element sized(byte[] key, int valueBytes) {
    return new Element(0, key, valueBytes, NOTHING);
  }

  /** Returns the element of a branch page for a page below it. */
  static Element child(byte[] firstKey, long page) {
    return new Element(page, firstKey, 0, NOTHING);
  }

  /** Returns the entry of a bucket in the root bucket. */
  static Element bucket(byte[] name, long root) {
    byte[] value =
        ByteBuffer.allocate(BoltFormat.BUCKET_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(root)
            .array();
    return new Element(BoltFormat.BUCKET, name, value.length, value);
  }

  /** Returns the element's share of a page. */
  long bytes() {
    return (long) BoltFormat.ELEMENT_BYTES + key.length + valueBytes;
  }
}
