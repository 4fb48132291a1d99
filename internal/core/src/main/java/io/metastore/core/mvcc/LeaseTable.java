package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Table of the leases and the keys attached to them, in the LEASE keyspace.
 *
 * <pre>
 *   00 id        → TTL, remaining TTL     all leases lie together: a new leader reads only these
 *   01 id key    → nothing                the keys of a lease lie together, in their order
 * </pre>
 *
 * <p>An id has eight bytes, so it needs no end mark. Instances write, and belong to the apply
 * thread; the static methods read any view on any thread.
 */
public final class LeaseTable {
  private static final byte LEASE = 0;
  private static final byte ATTACHED = 1;
  private static final int KEY_OFFSET = 1 + Long.BYTES;
  private static final byte[] NOTHING = {};

  /** Receiver of the changes of the leases' keys. Called on the apply thread. */
  public interface Listener {
    /** Called before a key is attached to a lease, or detached from it. */
    void changing(long lease, byte[] key, boolean attached);

    /** Called when a lease is removed. */
    void revoked(long lease);
  }

  private final OverlayView view;
  private final List<LeaseChange> changes = new ArrayList<>();
  // Belongs to the apply thread.
  private @Nullable Listener listener;

  LeaseTable(OverlayView view) {
    this.view = view;
  }

  /** Sets the receiver of all further changes. */
  public void reportTo(Listener receiver) {
    listener = receiver;
  }

  /** Returns a lease by its id; empty if it was not granted, or was revoked. */
  public static Optional<LeaseRecord> find(StorageView view, long id) {
    return view.get(Keyspace.LEASE, row(id)).map(encoded -> LeaseRecord.decode(id, encoded));
  }

  /** Returns false if {@link #find} would read from a disk. */
  public static boolean isCached(StorageView view, long id) {
    return view.isCached(Keyspace.LEASE, row(id));
  }

  /** Passes all leases to a visitor, in no particular order. */
  public static void forEach(StorageView view, Consumer<LeaseRecord> visitor) {
    KeyRange leases = KeyRange.prefix(new byte[] {LEASE});
    try (Cursor cursor = view.scan(Keyspace.LEASE, leases, ScanDirection.FORWARD)) {
      while (cursor.next()) {
        visitor.accept(LeaseRecord.decode(id(cursor.key()), cursor.value()));
      }
    }
  }

  /** Passes the keys of a lease to a visitor, in their order. The visitor may delete its key. */
  public static void forEachKey(StorageView view, long id, Consumer<byte[]> visitor) {
    forEachPiece(view, id, keys -> keys.forEach(visitor));
  }

  /** Like {@link #forEachKey}, for a bounded number of keys at a time. */
  static void forEachPiece(StorageView view, long id, Consumer<List<byte[]>> visitor) {
    PiecewiseScan.forEachPiece(
        view,
        Keyspace.LEASE,
        attachments(id),
        rows -> visitor.accept(rows.stream().map(row -> attachedKey(row.getKey())).toList()));
  }

  /** Returns true if a request is still short with the keys of a lease. */
  public static boolean keysFit(ScanProbe probe, long id) {
    return probe.fits(Keyspace.LEASE, attachments(id));
  }

  /** Returns true if any key is attached to a lease. */
  static boolean hasKeys(StorageView view, long id) {
    return firstKey(view, id, KeyRange.all()).isPresent();
  }

  /** Returns the first key of a lease in a range; empty if there is none. */
  public static Optional<byte[]> firstKey(StorageView view, long id, KeyRange keys) {
    KeyRange range =
        new KeyRange(
            attachment(id, keys.from()),
            keys.to().map(to -> attachment(id, to)).or(() -> attachments(id).to()));
    try (Cursor rows = view.scan(Keyspace.LEASE, range, ScanDirection.FORWARD)) {
      return rows.next() ? Optional.of(attachedKey(rows.key())) : Optional.empty();
    }
  }

  /** Returns true if a key is attached to a lease. */
  public static boolean isAttached(StorageView view, long id, byte[] key) {
    return view.get(Keyspace.LEASE, attachment(id, key)).isPresent();
  }

  /** Returns the key of a lease's own record. */
  static byte[] row(long id) {
    return key(LEASE, id, NOTHING);
  }

  /** Returns the user key in the key of an {@link #attachment}. */
  static byte[] attachedKey(byte[] row) {
    return Arrays.copyOfRange(row, KEY_OFFSET, row.length);
  }

  static KeyRange attachments(long id) {
    return KeyRange.prefix(key(ATTACHED, id, NOTHING));
  }

  /** Returns the key of the record that attaches a user key to a lease. */
  static byte[] attachment(long id, byte[] userKey) {
    return key(ATTACHED, id, userKey);
  }

  /** Returns true if a key of the LEASE keyspace belongs to a record that attaches a user key. */
  static boolean isAttachment(byte[] key) {
    return key[0] == ATTACHED;
  }

  /** Returns the id of the lease to which a key of the LEASE keyspace belongs. */
  static long id(byte[] key) {
    return ByteBuffer.wrap(key).getLong(1);
  }

  void grant(LeaseRecord lease, boolean fixedTerm) {
    put(lease);
    changes.add(new LeaseChange.Granted(lease.id(), lease.ttlSeconds(), fixedTerm));
  }

  void checkpoint(LeaseRecord lease, long remainingSeconds) {
    put(lease.withRemaining(remainingSeconds));
    changes.add(new LeaseChange.Checkpoint(lease.id(), remainingSeconds));
  }

  /** Writes a new or changed lease. */
  void put(LeaseRecord lease) {
    view.put(Keyspace.LEASE, row(lease.id()), lease.encoded());
  }

  /** Removes a lease. Its keys must have been detached before. */
  void revoke(long id) {
    view.delete(Keyspace.LEASE, row(id));
    changes.add(new LeaseChange.Revoked(id));
    if (listener != null) {
      listener.revoked(id);
    }
  }

  /** Ends a migration, in which all leases have got the time that they had left elsewhere. */
  public void replaceTimes() {
    changes.add(new LeaseChange.TimesReplaced());
  }

  /** Moves a key from one lease to another; 0 stands for no lease. */
  void move(byte[] userKey, long from, long to) {
    if (from == to) {
      return;
    }
    if (from != 0) {
      report(from, userKey, false);
      view.delete(Keyspace.LEASE, key(ATTACHED, from, userKey));
    }
    if (to != 0) {
      report(to, userKey, true);
      view.put(Keyspace.LEASE, key(ATTACHED, to, userKey), NOTHING);
    }
  }

  private void report(long lease, byte[] userKey, boolean attached) {
    if (listener != null) {
      listener.changing(lease, userKey, attached);
    }
  }

  /** Returns the changes of leases in this drain, in their order. */
  public List<LeaseChange> changes() {
    return changes;
  }

  private static byte[] key(byte kind, long id, byte[] userKey) {
    return ByteBuffer.allocate(KEY_OFFSET + userKey.length)
        .put(kind)
        .putLong(id)
        .put(userKey)
        .array();
  }
}
