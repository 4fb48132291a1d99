package io.metastore.core.member;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.StoreFormat;
import io.metastore.core.version.ClusterVersion;

/** The {@link ClusterVersion} of a store, in the MEMBER keyspace. Stateless. */
public final class StoredVersion {
  private static final byte[] KEY = StoreFormat.clusterVersionKey();

  private StoredVersion() {}

  /** Returns the version, which this release may not support. */
  public static VersionRecord of(StorageView view) {
    return StoreFormat.clusterVersion(view);
  }

  /**
   * Raises the version. A lower or equal one changes nothing.
   *
   * @throws IllegalStateException if this release does not support it; the node must then stop
   */
  public static void raise(OverlayView view, VersionRecord version) {
    if (version.getNumber() > of(view).getNumber()) {
      ClusterVersion.misfit(version)
          .ifPresent(
              misfit -> {
                throw new IllegalStateException(misfit);
              });
      view.put(Keyspace.MEMBER, KEY, version.toByteArray());
    }
  }

  /** Raises the version of a store that no member runs on, durably. Returns the one before. */
  public static VersionRecord raise(StorageEngine engine, ClusterVersion version) {
    VersionRecord old;
    try (StorageView view = engine.view()) {
      old = of(view);
    }
    if (old.getNumber() < version.number()) {
      WriteBatch batch = new WriteBatch();
      batch.put(Keyspace.MEMBER, KEY, version.record().toByteArray());
      engine.commit(batch);
      engine.flush();
    }
    return old;
  }
}
