package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageView;
import java.util.Optional;

/** Part of each {@link KeyRecord} that is read from the engine. */
public enum RecordPart {
  /** Revisions, version and lease. The record's value may be cut short, and must not be used. */
  METADATA,
  /** Metadata and value. */
  WHOLE;

  /** Returns this part of the encoded record at a cursor. */
  public byte[] read(Cursor cursor) {
    return this == WHOLE ? cursor.value() : cursor.valuePrefix(KeyRecord.METADATA_BYTES_MAX);
  }

  /** Returns this part of a key's record in CURRENT; empty if the key is not live. */
  Optional<KeyRecord> find(StorageView view, byte[] key) {
    Optional<byte[]> encoded =
        this == WHOLE
            ? view.get(Keyspace.CURRENT, key)
            : view.getPrefix(Keyspace.CURRENT, key, KeyRecord.METADATA_BYTES_MAX);
    return encoded.map(KeyRecord::decode);
  }
}
