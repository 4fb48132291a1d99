package io.metastore.core.member;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.Member;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.StoredMessages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Layout of the MEMBER keyspace.
 *
 * <pre>
 *   00 id   → the member
 *   01 id   → nothing      a removed member: its id is never used again
 *   02      → a version    see {@link Downgrades}
 *   03      → a version    see {@link StoredVersion}
 *   04      → a record     see {@link PeerKeyTable}
 *   05 id   → a holder     the same
 *   06      → a record     see {@link StoredSeal}
 * </pre>
 */
public final class MemberTable {
  private static final byte MEMBER = 0;
  private static final byte REMOVED = 1;
  private static final byte[] NOTHING = {};

  private MemberTable() {}

  /** Returns all members, sorted by id; empty before the cluster's first entry. */
  public static List<Member> list(StorageView view) {
    List<Member> members = new ArrayList<>();
    KeyRange all = KeyRange.prefix(new byte[] {MEMBER});
    try (Cursor cursor = view.scan(Keyspace.MEMBER, all, ScanDirection.FORWARD)) {
      while (cursor.next()) {
        members.add(decode(cursor.value()));
      }
    }
    return members;
  }

  /** Returns the voters and the learners that may become voters, sorted by id. */
  public static List<Member> withoutReplicas(StorageView view) {
    return list(view).stream().filter(member -> !member.getMetastoreReplica()).toList();
  }

  /** Returns true for a learner that is no replica. */
  public static boolean awaitsPromotion(Member member) {
    return member.getIsLearner() && !member.getMetastoreReplica();
  }

  /** Returns a member by its id. */
  public static Optional<Member> find(StorageView view, long id) {
    return view.get(Keyspace.MEMBER, key(MEMBER, id)).map(MemberTable::decode);
  }

  /** Returns true if a member with this id was removed. */
  public static boolean isRemoved(StorageView view, long id) {
    return view.get(Keyspace.MEMBER, key(REMOVED, id)).isPresent();
  }

  /** Returns the ids of all removed members. */
  public static List<Long> removed(StorageView view) {
    List<Long> ids = new ArrayList<>();
    KeyRange all = KeyRange.prefix(new byte[] {REMOVED});
    try (Cursor cursor = view.scan(Keyspace.MEMBER, all, ScanDirection.FORWARD)) {
      while (cursor.next()) {
        ids.add(ByteBuffer.wrap(cursor.key()).getLong(1));
      }
    }
    return ids;
  }

  /** Writes a new or changed member. */
  public static void put(OverlayView view, Member member) {
    view.put(Keyspace.MEMBER, key(MEMBER, member.getID()), member.toByteArray());
  }

  /** Removes a member, whose id is never used again. */
  public static void remove(OverlayView view, long id) {
    view.delete(Keyspace.MEMBER, key(MEMBER, id));
    view.put(Keyspace.MEMBER, key(REMOVED, id), NOTHING);
    PeerKeyTable.forget(view, id);
  }

  /**
   * Records durably that some founders are removed, in a stopped store whose cluster has ended
   * before it wrote its table. Does nothing if there is a table, because then only commands change
   * it.
   */
  public static void removeUnlisted(StorageEngine engine, List<Long> founders) {
    try (StorageView view = engine.view()) {
      if (!list(view).isEmpty()) {
        return;
      }
    }
    WriteBatch batch = new WriteBatch();
    founders.forEach(id -> batch.put(Keyspace.MEMBER, key(REMOVED, id), NOTHING));
    engine.commit(batch);
    engine.flush();
  }

  private static byte[] key(byte kind, long id) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(id).array();
  }

  private static Member decode(byte[] encoded) {
    return StoredMessages.decode(Member.parser(), encoded, "the record of a member");
  }
}
