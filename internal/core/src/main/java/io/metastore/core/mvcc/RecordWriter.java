package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.core.value.PackedValue;
import io.metastore.core.version.ClusterVersion;

/**
 * Decides where a value is stored. From cluster version 8 on, <b>every record with a large value is
 * written as a header</b>. That includes an older record on its way to VERSIONS. So members write
 * the same rows to CURRENT and VERSIONS, and have the same digests, even if one of them has read a
 * header and another one a whole record.
 *
 * <p>Belongs to the thread of its view.
 */
final class RecordWriter {
  private final OverlayView view;
  // The version never goes down, so it is not read again once it is high enough.
  private boolean separating;

  RecordWriter(OverlayView view) {
    this.view = view;
  }

  /** Returns true if a value of this length goes to VALUES. */
  boolean separates(int length) {
    if (!PackedValue.isLarge(length)) {
      return false;
    }
    separating =
        separating || StoreFormat.clusterVersion(view).getNumber() >= ClusterVersion.V8.number();
    return separating;
  }

  /** Writes the value of a record to VALUES, and returns the header that the caller must write. */
  KeyRecord separate(KeyRecord record, PackedValue value) {
    KeyRecord header = record.toHeader(value);
    view.putUndigested(Keyspace.VALUES, SeparateValues.key(header), SeparateValues.encode(value));
    return header;
  }

  /** Returns the form in which the caller must write a record, after separating a large value. */
  KeyRecord toStored(KeyRecord record) {
    return !record.isHeader() && separates(record.valueLength())
        ? separate(record, PackedValue.pack(record.value()))
        : record;
  }

  /** Writes a replaced record to VERSIONS, and returns it as it is there. */
  KeyRecord moveToVersions(byte[] key, KeyRecord replaced) {
    KeyRecord stored = toStored(replaced);
    view.put(Keyspace.VERSIONS, VersionKey.encode(key, stored.modRevision()), stored.encoded());
    return stored;
  }
}
