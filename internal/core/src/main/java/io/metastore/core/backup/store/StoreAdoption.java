package io.metastore.core.backup.store;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.auth.AuthTable;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.mvcc.HistoryLoader;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import java.util.ArrayList;
import java.util.List;

/**
 * Change of a restored checkpoint into the store of a new cluster. The store then answers like one
 * that a {@link StoreWriter} has filled, but no key is copied. Stateless.
 */
public final class StoreAdoption {
  private StoreAdoption() {}

  /**
   * Changes a store, durably, and returns its state.
   *
   * @param header has the new members, revisions, version and position in the log. It may turn
   *     authentication off, with a higher auth revision
   */
  public static StoreState run(StorageEngine engine, BackupHeader header) {
    try (PublishedView old = StoreMeta.publish(engine)) {
      // Without its state the store is an unfinished one, which a loader completes.
      WriteBatch unfinished = new WriteBatch();
      unfinished.delete(Keyspace.META, StoreMeta.STATE_KEY);
      engine.commit(unfinished);
      try (HistoryLoader store = new HistoryLoader(engine, StoreState.NEVER_COMPACTED)) {
        clear(old.view(), store, Keyspace.MEMBER, KeyRange.all());
        List<byte[]> obsolete = new ArrayList<>(StoreMeta.prefixesOfCluster());
        if (header.getRevision() != old.state().revision()) {
          obsolete.addAll(StoreMeta.prefixesOfRevisions());
        }
        obsolete.forEach(
            prefix -> clear(old.view(), store, Keyspace.META, KeyRange.prefix(prefix)));
        StoreWriter.writeCluster(store.view(), header);
        if (header.getAuth().getRevision() > AuthTable.read(old.view()).revision()) {
          AuthTable.fill(store.view(), header.getAuth(), List.of(), List.of());
        }
        StoreState state =
            StoreWriter.state(
                header,
                old.state().keys(),
                old.state().alarms() & ~(StoreState.MIRROR | StoreState.SEALED));
        store.finish(state);
        return state;
      }
    }
  }

  private static void clear(
      StorageView old, HistoryLoader store, Keyspace keyspace, KeyRange range) {
    try (Cursor rows = old.scan(keyspace, range, ScanDirection.FORWARD)) {
      while (rows.next()) {
        store.view().delete(keyspace, rows.key());
        store.flushIfLarge();
      }
    }
  }
}
