package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.KeyValue;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Entry of a reply, whose size is known before a {@link ValueLoader} loads its value. Not
 * thread-safe, but one thread may hand it to another.
 */
public final class LazyKeyValue {
  private final byte[] key;
  private KeyValue entry;
  // Null if the entry is complete.
  private @Nullable KeyRecord header;

  private LazyKeyValue(byte[] key, KeyValue entry, @Nullable KeyRecord header) {
    this.key = key;
    this.entry = entry;
    this.header = header;
  }

  /** Returns the entry for a record, which must have been read whole unless {@code keyOnly}. */
  public static LazyKeyValue of(byte[] key, KeyRecord record, boolean keyOnly) {
    ByteString wrapped = MvccWriter.wrap(key);
    return keyOnly || record.isHeader()
        ? new LazyKeyValue(key, record.toKeyOnly(wrapped), keyOnly ? null : record)
        : new LazyKeyValue(key, record.toKeyValue(wrapped), null);
  }

  public ByteString key() {
    return entry.getKey();
  }

  /** Returns the size of the key and the value. */
  public int bytes() {
    return key.length + (header == null ? entry.getValue().size() : header.valueLength());
  }

  /** Returns the encoded size of the complete entry. */
  public int serializedSize() {
    return header == null
        ? entry.getSerializedSize()
        : entry.getSerializedSize()
            + CodedOutputStream.computeUInt32Size(KeyValue.VALUE_FIELD_NUMBER, header.valueLength())
            + header.valueLength();
  }

  /** Returns false if the value has yet to be loaded. */
  public boolean isComplete() {
    return header == null;
  }

  byte[] valueKey() {
    return SeparateValues.key(Objects.requireNonNull(header));
  }

  /** Completes the entry with its row of VALUES; null if the view does not have one. */
  void complete(StorageView view, byte @Nullable [] row) {
    KeyRecord record = Objects.requireNonNull(header);
    entry = record.toKeyValue(entry.getKey(), SeparateValues.unpack(view, key, record, row));
    header = null;
  }

  /** Returns the complete entry. */
  KeyValue get() {
    if (header != null) {
      throw new IllegalStateException("the value of " + header.modRevision() + " is not loaded");
    }
    return entry;
  }
}
