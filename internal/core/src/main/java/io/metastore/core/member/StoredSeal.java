package io.metastore.core.member;

import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.Seal;
import io.metastore.core.message.SealChange;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.StoreState;

/** The {@link Seal} of a store, in the MEMBER keyspace (ADR 111). Stateless. */
public final class StoredSeal {
  private static final byte[] KEY = {6};

  private StoredSeal() {}

  /** Returns the record, which is empty in a cluster without the automatic restore. */
  public static Seal of(StorageView view) {
    try {
      return Seal.parseFrom(view.get(Keyspace.MEMBER, KEY).orElse(new byte[0]));
    } catch (InvalidProtocolBufferException e) {
      throw new StorageException("the record of the seal is damaged", e);
    }
  }

  /** Replaces the record. Returns its bit for {@link StoreState#alarms}. */
  public static int put(OverlayView view, Seal seal) {
    view.put(Keyspace.MEMBER, KEY, seal.toByteArray());
    return seal.getSealed() ? StoreState.SEALED : 0;
  }

  static void change(MvccWriter writer, SealChange change, long index) {
    if (!of(writer.view()).equals(change.getExpected())) {
      throw MetastoreException.of(ErrorCode.LEADER_CHANGED);
    }
    Seal next = change.getNext();
    int bit =
        put(writer.view(), next.getSealed() ? next.toBuilder().setIndex(index).build() : next);
    writer.alarms((writer.alarms() & ~StoreState.SEALED) | bit);
  }
}
