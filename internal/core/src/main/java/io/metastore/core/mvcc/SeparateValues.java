package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.KeyValue;
import io.metastore.core.value.PackedValue;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Rows of VALUES: the large values, each under the revision of its put. A row is the number of a
 * codec, and the packed bytes. <b>VALUES has exactly the values that the headers in CURRENT and
 * VERSIONS name</b>, because a value is written and deleted in the same batch as its only header.
 *
 * <p>A header and its value must be read from the same view. A value that is missing or does not
 * match its header is {@linkplain StorageException#damage damage}. Stateless.
 */
public final class SeparateValues {
  private SeparateValues() {}

  /** Returns the key of a header's value. */
  static byte[] key(KeyRecord header) {
    return header.modRevision().encoded();
  }

  /** Returns the row for a value. */
  static byte[] encode(PackedValue value) {
    byte[] row = new byte[1 + value.bytes().size()];
    row[0] = (byte) value.codec().number();
    value.bytes().copyTo(row, 1);
    return row;
  }

  /** Returns the key of the value that a row of CURRENT or VERSIONS names; empty if none. */
  static Optional<byte[]> namedBy(Cursor row) {
    return header(row).map(SeparateValues::key);
  }

  private static Optional<KeyRecord> header(Cursor row) {
    byte[] start = RecordPart.METADATA.read(row);
    return KeyRecord.isHeader(start) ? Optional.of(KeyRecord.decode(start)) : Optional.empty();
  }

  /** Returns the value of any record of a key, which was read whole. */
  public static ByteString value(StorageView view, byte[] key, KeyRecord record) {
    return record.isHeader()
        ? unpack(view, key, record, view.get(Keyspace.VALUES, key(record)).orElse(null))
        : record.value();
  }

  /** Returns any record of a key as an entry for clients. */
  public static KeyValue keyValue(StorageView view, byte[] key, KeyRecord record) {
    return record.toKeyValue(MvccWriter.wrap(key), value(view, key, record));
  }

  /** Returns any record encoded with its value inside, which is the same in every layout. */
  public static byte[] inline(StorageView view, byte[] key, KeyRecord record) {
    return (record.isHeader() ? record.with(value(view, key, record)) : record).encoded();
  }

  /**
   * Returns the value in a row of VALUES, after comparing it with its header.
   *
   * @param row null if the view does not have it
   */
  static ByteString unpack(StorageView view, byte[] key, KeyRecord header, byte @Nullable [] row) {
    if (row == null || row.length == 0) {
      throw damage(view, key, header, "it is missing");
    }
    try {
      return PackedValue.unpack(
          PackedValue.Codec.of(row[0]), header.valueLength(), header.checksum(), row, 1);
    } catch (StorageException e) {
      throw damage(view, key, header, String.valueOf(e.getMessage()));
    }
  }

  private static StorageException damage(
      StorageView view, byte[] key, KeyRecord header, String problem) {
    Revision revision = header.modRevision();
    StorageException damage =
        StorageException.damage(
            ("the stored value of revision %d is damaged: %s; replace this member,"
                    + " or restore a backup")
                .formatted(revision.main(), problem),
            null);
    if (view instanceof DamageListener listener) {
      // The header is read again too, because a purge may remove both.
      listener.damaged(
          damage, later -> find(later, key, revision).ifPresent(found -> value(later, key, found)));
    }
    return damage;
  }

  /** Returns the record that a put has written; empty if it was purged. */
  public static Optional<KeyRecord> find(StorageView view, byte[] key, Revision put) {
    return view.get(Keyspace.CURRENT, key)
        .map(KeyRecord::decode)
        .filter(newest -> newest.modRevision().equals(put))
        .or(() -> view.get(Keyspace.VERSIONS, VersionKey.encode(key, put)).map(KeyRecord::decode));
  }

  /** Returns false if the newest record of a key, or its value, would be read from a disk. */
  public static boolean isCached(StorageView view, byte[] key) {
    return view.isCached(Keyspace.CURRENT, key)
        && RecordPart.METADATA
            .find(view, key)
            .filter(KeyRecord::isHeader)
            .map(header -> view.isCached(Keyspace.VALUES, key(header)))
            .orElse(true);
  }

  /** Reads every value that a header names, and so finds damage in intact files. */
  public static void verify(StorageView view) throws InterruptedException {
    for (Keyspace keyspace : List.of(Keyspace.CURRENT, Keyspace.VERSIONS)) {
      try (Cursor rows = view.scan(keyspace, KeyRange.all(), ScanDirection.FORWARD)) {
        while (rows.next()) {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          byte[] key =
              keyspace == Keyspace.CURRENT ? rows.key() : VersionKey.decode(rows.key()).userKey();
          header(rows).ifPresent(header -> value(view, key, header));
        }
      }
    }
  }
}
