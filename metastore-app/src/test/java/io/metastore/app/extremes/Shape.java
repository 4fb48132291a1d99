package io.metastore.app.extremes;

import java.util.List;

/** Number and sizes of the records of a workload. */
record Shape(int keys, int keyBytes, int valueBytes) {

  private static final int SHORT_BYTES = 16;

  /** Room in a transaction for the encoding of one operation. */
  private static final int OPERATION_BYTES = 48;

  /** Property of the records that is extreme. */
  enum Kind {
    MANY_KEYS,
    LONG_KEYS,
    LARGE_VALUES
  }

  static Shape draw(Decks decks, Kind kind, int volumeBytes, Flags limits) {
    if (kind == Kind.MANY_KEYS) {
      return decks.deal(
          "small records",
          List.of(
              new Shape(20_000, SHORT_BYTES, 0),
              new Shape(2000, 1 << 10, 3 << 10),
              new Shape(2000, SHORT_BYTES, 10 << 10)));
    }
    if (kind == Kind.LONG_KEYS) {
      return new Shape(volumeBytes / limits.keyBytesMax(), limits.keyBytesMax(), SHORT_BYTES);
    }
    int wanted = decks.deal(kind + " size", List.of(300 << 10, 1 << 20, Integer.MAX_VALUE));
    int bytes = Math.min(wanted, limits.payloadBytesMax() - SHORT_BYTES);
    return new Shape(volumeBytes / bytes, SHORT_BYTES, bytes);
  }

  int recordBytes() {
    return keyBytes + valueBytes + OPERATION_BYTES;
  }

  /** Returns the number of records that fit into a size, but at least one. */
  int keysWithin(long bytes) {
    return Math.clamp(bytes / recordBytes(), 1, keys);
  }

  /** Returns the number of puts in the largest transaction that a member accepts. */
  int putsMax(Flags limits) {
    return Math.min(limits.txnOpsMax(), keysWithin(limits.payloadBytesMax()));
  }

  /** Returns the number of gets in the largest transaction that a member accepts. */
  int getsMax(Flags limits) {
    return new Shape(keys, keyBytes, 0).putsMax(limits);
  }
}
