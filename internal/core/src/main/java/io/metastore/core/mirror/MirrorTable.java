package io.metastore.core.mirror;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.MirrorPhase;
import io.metastore.core.message.MirrorState;
import io.metastore.core.message.MirrorStatus;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.StoredMessages;

/** Stored state of a mirror: one record in META. */
public final class MirrorTable {
  private MirrorTable() {}

  /** Returns the state. It has the phase {@code MIRROR_NONE} if the store never was a mirror. */
  static MirrorState find(StorageView view) {
    return view.get(Keyspace.META, StoreMeta.MIRROR_KEY)
        .map(MirrorTable::decode)
        .orElse(MirrorState.getDefaultInstance());
  }

  private static MirrorState decode(byte[] encoded) {
    return StoredMessages.decode(MirrorState.parser(), encoded, "the record of a mirror's state");
  }

  /**
   * Returns the response to a command or a question, whose header has only the revision.
   *
   * @param state held by the caller during the call
   */
  public static MirrorStatus.Builder status(ReadState state) {
    return MirrorStatus.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(state.revisionToRead()))
        .setState(find(state.view()))
        .setCompactedRevision(state.compactedRevision());
  }

  /** Returns the stored state for an archive; empty if the store never was a mirror. */
  public static ByteString stored(StorageView view) {
    return view.get(Keyspace.META, StoreMeta.MIRROR_KEY)
        .map(ByteString::copyFrom)
        .orElse(ByteString.EMPTY);
  }

  /**
   * Returns the changes that make a restored store the mirror that it was.
   *
   * @param stored the state in the archive
   * @param store the state of the restored store
   */
  public static WriteBatch restoring(ByteString stored, StoreState store) {
    WriteBatch batch = new WriteBatch();
    if (!stored.isEmpty()) {
      MirrorState state = decode(stored.toByteArray());
      batch.put(Keyspace.META, StoreMeta.MIRROR_KEY, state.toByteArray());
      batch.put(
          Keyspace.META,
          StoreMeta.STATE_KEY,
          new StoreState(
                  store.appliedIndex(),
                  store.appliedTerm(),
                  store.revision(),
                  store.compactedRevision(),
                  store.keys(),
                  store.alarms() | restrictions(state.getPhase()))
              .encoded());
    }
    return batch;
  }

  static void put(MvccWriter writer, MirrorState state) {
    writer.view().put(Keyspace.META, StoreMeta.MIRROR_KEY, state.toByteArray());
    int alarms = writer.alarms() & ~(StoreState.MIRROR | StoreState.PARTIAL);
    writer.alarms(alarms | restrictions(state.getPhase()));
  }

  private static int restrictions(MirrorPhase phase) {
    return switch (phase) {
      case MIRROR_CLEARING, MIRROR_PARTIAL -> StoreState.MIRROR | StoreState.PARTIAL;
      case MIRROR_COMPLETE -> StoreState.MIRROR;
      case MIRROR_NONE, MIRROR_ENDED, UNRECOGNIZED -> 0;
    };
  }
}
