package io.metastore.core.keyindex;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.KeyScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Block of the key index. Its encoding is the start of its range, and then the key and the record
 * without the value for each entry. Each of these follows its length, a varint. Immutable.
 */
final class KeyBlock {
  /**
   * Key of a block that is being made.
   *
   * @param metadata the encoded record without its value
   */
  // Nothing compares entries.
  @SuppressWarnings("ArrayRecordComponent")
  record Entry(byte[] key, byte[] metadata, int valueBytes) {
    /** Returns the size of the entry in a block. */
    int bytes() {
      return CodedOutputStream.computeByteArraySizeNoTag(key)
          + CodedOutputStream.computeByteArraySizeNoTag(metadata);
    }
  }

  private final KeyRange range;
  private final byte[] encoded;

  private KeyBlock(KeyRange range, byte[] encoded) {
    this.range = range;
    this.encoded = encoded;
  }

  /** Returns the block for all keys of a range, in their order. */
  static KeyBlock of(KeyRange range, List<Entry> entries) {
    int size = CodedOutputStream.computeByteArraySizeNoTag(range.from());
    for (Entry entry : entries) {
      size += entry.bytes();
    }
    byte[] encoded = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(encoded);
    try {
      out.writeByteArrayNoTag(range.from());
      for (Entry entry : entries) {
        out.writeByteArrayNoTag(entry.key());
        out.writeByteArrayNoTag(entry.metadata());
      }
    } catch (IOException e) {
      throw new UncheckedIOException("an array of the computed size was too small", e);
    }
    return new KeyBlock(range, encoded);
  }

  /**
   * Returns a stored block, which keeps the array.
   *
   * @param to end of its range; null for none
   */
  static KeyBlock decode(byte[] encoded, byte @Nullable [] to) {
    try {
      byte[] from = CodedInputStream.newInstance(encoded).readByteArray();
      return new KeyBlock(new KeyRange(from, Optional.ofNullable(to)), encoded);
    } catch (IOException e) {
      throw damaged(e);
    }
  }

  private static StorageException damaged(IOException cause) {
    return new StorageException("a block of the key index is damaged", cause);
  }

  KeyRange range() {
    return range;
  }

  /** Returns the encoded form. The array must not be changed. */
  byte[] encoded() {
    return encoded;
  }

  /** Returns the part of this block in a range, only for reading; empty if there is none. */
  Optional<KeyBlock> within(KeyRange other) {
    KeyRange common =
        new KeyRange(
            other.contains(range.from()) ? range.from() : other.from(),
            range.to().filter(other::contains).or(other::to));
    return other.contains(common.from()) && range.contains(common.from())
        ? Optional.of(new KeyBlock(common, encoded))
        : Optional.empty();
  }

  /**
   * Returns a scan of the keys in the block's range. Their records have no values.
   *
   * @param changed keys of the range for which the block may be wrong
   * @param find returns the right record of such a key; empty if the key is not live
   */
  KeyScan scan(
      ScanDirection direction,
      NavigableSet<byte[]> changed,
      Function<byte[], Optional<KeyRecord>> find) {
    List<Entry> entries = new ArrayList<>();
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded);
      in.skipRawBytes(in.readRawVarint32());
      while (!in.isAtEnd()) {
        Entry entry = new Entry(in.readByteArray(), in.readByteArray(), 0);
        if (range.contains(entry.key()) && (changed.isEmpty() || !changed.contains(entry.key()))) {
          entries.add(entry);
        }
      }
    } catch (IOException e) {
      throw damaged(e);
    }
    if (!changed.isEmpty()) {
      for (byte[] key : changed) {
        find.apply(key).ifPresent(record -> entries.add(new Entry(key, record.metadata(), 0)));
      }
      entries.sort(Comparator.comparing(Entry::key, Arrays::compareUnsigned));
    }
    return new Scan(direction == ScanDirection.FORWARD ? entries : entries.reversed());
  }

  private static final class Scan implements KeyScan {
    private final List<Entry> entries;
    private int at = -1;

    Scan(List<Entry> entries) {
      this.entries = entries;
    }

    @Override
    public boolean next() {
      return ++at < entries.size();
    }

    @Override
    public byte[] key() {
      return entries.get(at).key();
    }

    @Override
    public KeyRecord record() {
      return KeyRecord.decode(entries.get(at).metadata());
    }

    @Override
    public long storedBytes() {
      return entries.get(at).metadata().length;
    }

    @Override
    public void close() {}
  }
}
