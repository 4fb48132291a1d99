package io.metastore.core.member;

import com.google.protobuf.Parser;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.KeyHolder;
import io.metastore.core.message.PeerKeyChange;
import io.metastore.core.message.PeerKeyRecord;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.StoredMessages;
import java.nio.ByteBuffer;

/**
 * Rows of the MEMBER keyspace that say which key the members prove to each other, and which members
 * have it. The key itself is not in the store, so no backup has it. Stateless.
 */
public final class PeerKeyTable {
  private static final byte[] RECORD = {4};
  private static final byte HOLDER = 5;

  private PeerKeyTable() {}

  /** Returns the record of the cluster's key, whose fingerprint is empty if there is no key. */
  public static PeerKeyRecord record(StorageView view) {
    return view.get(Keyspace.MEMBER, RECORD)
        .map(row -> decode(PeerKeyRecord.parser(), row))
        .orElse(PeerKeyRecord.getDefaultInstance());
  }

  /** Returns what a member has said about itself, or the defaults if it has said nothing. */
  public static KeyHolder holder(StorageView view, long member) {
    return view.get(Keyspace.MEMBER, key(member))
        .map(row -> decode(KeyHolder.parser(), row))
        .orElseGet(() -> KeyHolder.newBuilder().setMember(member).build());
  }

  static void change(OverlayView view, PeerKeyChange change) {
    if (record(view).equals(change.getExpected())) {
      view.put(Keyspace.MEMBER, RECORD, change.getNext().toByteArray());
    }
  }

  static void put(OverlayView view, KeyHolder holder) {
    view.put(Keyspace.MEMBER, key(holder.getMember()), holder.toByteArray());
  }

  static void forget(OverlayView view, long member) {
    // Members compare their writes, and below cluster version 8 a removal writes no such row.
    if (view.get(Keyspace.MEMBER, key(member)).isPresent()) {
      view.delete(Keyspace.MEMBER, key(member));
    }
  }

  private static byte[] key(long member) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(HOLDER).putLong(member).array();
  }

  private static <T> T decode(Parser<T> parser, byte[] row) {
    return StoredMessages.decode(parser, row, "a record of the peer key");
  }
}
