package io.metastore.core.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Cache of the most recently written records. A put over one of them need not search the engine for
 * the record that it replaces. With an engine that has its data outside the heap, that search is a
 * third of a put's cost.
 *
 * <p>The cache is exact, because every write goes through the apply thread: it contains what
 * CURRENT contains for the running drain.
 *
 * <p>Keys and records are written one after the other into chunks, and the oldest chunk is reused
 * when all are full. As separate objects they would be most of the garbage collector's work,
 * because each would survive some collections and be replaced soon after. A new record overwrites
 * the old one of its key if it fits, unless the old one's chunk will be reused soon. The cache is
 * bounded in bytes. Keys leave it together with all others of their chunk.
 *
 * <p>Belongs to the apply thread.
 */
public final class RecordCache {
  /**
   * Size of the header before a key and its record: the length of the key, the length of the
   * record, and the room for the record.
   */
  private static final int HEADER_BYTES = 3 * Integer.BYTES;

  private static final int RECORD_BYTES_AT = Integer.BYTES;
  private static final int ROOM_AT = 2 * Integer.BYTES;

  /**
   * Unit of the room for a record. A record grows a little when its version and its revision do.
   */
  private static final int ROOM_STEP = 16;

  /** Marks the end of a chunk's entries, in place of the length of a key. */
  private static final int END = -1;

  /**
   * Largest entry. A larger one would displace many small ones and gain little, because copying it
   * dominates the cost.
   */
  static final int ENTRY_BYTES_MAX = 8 << 10;

  /**
   * Small enough that no garbage collector treats a chunk as a large object, which would be more
   * expensive.
   */
  private static final int CHUNK_BYTES = 256 << 10;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private final PositionTable table = new PositionTable(this::isAt);
  private final List<byte[]> chunks = new ArrayList<>();
  private final int chunksMax;
  private final int chunkBytes;

  // Position of the next entry. When all chunks exist, the chunk after this one is the oldest.
  private int chunk = -1;
  private int offset;

  /**
   * Creates an empty cache.
   *
   * @param chunksMax largest number of chunks; 0 switches the cache off
   * @param chunkBytes size of a chunk
   */
  RecordCache(int chunksMax, int chunkBytes) {
    this.chunksMax = chunksMax;
    this.chunkBytes = chunkBytes;
  }

  /** Creates an empty cache of at most this size. */
  public static RecordCache ofSize(long bytes) {
    return new RecordCache((int) (bytes / CHUNK_BYTES), CHUNK_BYTES);
  }

  boolean contains(byte[] key) {
    return table.find(key) != PositionTable.NONE;
  }

  Optional<KeyRecord> find(byte[] key) {
    int position = table.find(key);
    if (position == PositionTable.NONE) {
      return Optional.empty();
    }
    byte[] from = chunks.get(position / chunkBytes);
    int at = position % chunkBytes;
    int start = at + HEADER_BYTES + keyBytes(from, at);
    return Optional.of(
        KeyRecord.decode(Arrays.copyOfRange(from, start, start + recordBytes(from, at))));
  }

  /** Sets the record of a key. */
  void put(byte[] key, KeyRecord record) {
    byte[] encoded = record.encoded();
    int position = table.find(key);
    if (position != PositionTable.NONE && isReusedLate(position / chunkBytes)) {
      byte[] to = chunks.get(position / chunkBytes);
      int at = position % chunkBytes;
      if (encoded.length <= room(to, at)) {
        setRecord(to, at, key.length, encoded);
        return;
      }
    }
    int room = Math.ceilDiv(encoded.length, ROOM_STEP) * ROOM_STEP;
    long size = (long) HEADER_BYTES + key.length + room;
    if (size > Math.min(ENTRY_BYTES_MAX, chunkBytes) || chunksMax == 0) {
      table.remove(key);
      return;
    }
    if (chunk < 0 || offset + size > chunkBytes) {
      nextChunk();
    }
    byte[] to = chunks.get(chunk);
    INT.set(to, offset, key.length);
    INT.set(to, offset + ROOM_AT, room);
    System.arraycopy(key, 0, to, offset + HEADER_BYTES, key.length);
    setRecord(to, offset, key.length, encoded);
    table.put(key, chunk * chunkBytes + offset);
    offset += (int) size;
  }

  /** Returns true if at least half of the chunks will be reused before this one. */
  private boolean isReusedLate(int index) {
    return Math.floorMod(chunk - index, chunksMax) < chunksMax / 2;
  }

  private static void setRecord(byte[] to, int at, int keyBytes, byte[] encoded) {
    INT.set(to, at + RECORD_BYTES_AT, encoded.length);
    System.arraycopy(encoded, 0, to, at + HEADER_BYTES + keyBytes, encoded.length);
  }

  /** Removes a key. */
  void remove(byte[] key) {
    table.remove(key);
  }

  /** Removes all keys. Needed when the last changes did not reach the engine. */
  public void clear() {
    table.clear();
    chunks.clear();
    chunk = -1;
    offset = 0;
  }

  /** Returns the number of keys. */
  int size() {
    return table.size();
  }

  /** Returns the size of all chunks on the heap, in bytes. */
  long bytes() {
    return (long) chunks.size() * chunkBytes;
  }

  private void nextChunk() {
    if (chunk >= 0 && offset + Integer.BYTES <= chunkBytes) {
      INT.set(chunks.get(chunk), offset, END);
    }
    chunk = (chunk + 1) % chunksMax;
    offset = 0;
    if (chunk == chunks.size()) {
      chunks.add(new byte[chunkBytes]);
    } else {
      removeKeysOf(chunk);
    }
  }

  /** Removes the keys that a chunk holds. */
  private void removeKeysOf(int index) {
    byte[] from = chunks.get(index);
    int at = 0;
    while (at + HEADER_BYTES <= chunkBytes && keyBytes(from, at) != END) {
      int keyStart = at + HEADER_BYTES;
      int keyEnd = keyStart + keyBytes(from, at);
      table.removeAt(Arrays.copyOfRange(from, keyStart, keyEnd), index * chunkBytes + at);
      at = keyEnd + room(from, at);
    }
  }

  private boolean isAt(int position, byte[] key) {
    byte[] from = chunks.get(position / chunkBytes);
    int at = position % chunkBytes;
    int start = at + HEADER_BYTES;
    return keyBytes(from, at) == key.length
        && Arrays.equals(from, start, start + key.length, key, 0, key.length);
  }

  private static int keyBytes(byte[] chunk, int at) {
    return (int) INT.get(chunk, at);
  }

  private static int recordBytes(byte[] chunk, int at) {
    return (int) INT.get(chunk, at + RECORD_BYTES_AT);
  }

  private static int room(byte[] chunk, int at) {
    return (int) INT.get(chunk, at + ROOM_AT);
  }
}
