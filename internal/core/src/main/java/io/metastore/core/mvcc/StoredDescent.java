package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.Ancestor;
import io.metastore.core.message.Descent;
import java.nio.charset.StandardCharsets;

/**
 * Record of the history that a store belongs to, for its backups. Members do not compare it, and
 * earlier releases ignore it. Commands depend only on its {@link RevisionGaps}, so only those need
 * a cluster version. Stateless.
 */
public final class StoredDescent {
  private static final byte[] KEY = "descent".getBytes(StandardCharsets.US_ASCII);
  private static final int ANCESTORS_MAX = 64;

  private StoredDescent() {}

  /** Returns the record, which is empty in a cluster that an earlier release has founded. */
  public static Descent of(StorageView view) {
    return StoredMessages.decode(
        Descent.parser(),
        view.get(Keyspace.META, KEY).orElse(new byte[0]),
        "the record of the cluster's descent");
  }

  /** Replaces the record. */
  public static void put(OverlayView view, Descent descent) {
    view.put(Keyspace.META, KEY, descent.toByteArray());
  }

  static void put(WriteBatch batch, Descent descent) {
    batch.put(Keyspace.META, KEY, descent.toByteArray());
  }

  /**
   * Takes the id of a history from the random origin of its first entry. Releases before 0.6.0 have
   * odd origins. Those give no id, because the members that have applied them before have none.
   */
  public static void begin(OverlayView view, long origin) {
    if (origin % 2 == 0) {
      put(view, of(view).toBuilder().setId(origin).build());
    }
  }

  /** Returns the record of a history that leaves another one after a revision. It has no id yet. */
  public static Descent.Builder after(long clusterId, Descent parent, long revision) {
    return Descent.newBuilder()
        .setFirstRevision(revision)
        .addAllGaps(parent.getGapsList())
        .addAncestors(
            Ancestor.newBuilder()
                .setClusterId(clusterId)
                .setId(parent.getId())
                .setRevision(revision))
        .addAllAncestors(parent.getAncestorsList().stream().limit(ANCESTORS_MAX - 1).toList());
  }

  /** Returns the last revision that a store has from a cluster; 0 if that is no ancestor. */
  public static long sharedRevision(StorageView view, long clusterId) {
    long shared = Long.MAX_VALUE;
    for (Ancestor ancestor : of(view).getAncestorsList()) {
      shared = Math.min(shared, ancestor.getRevision());
      if (ancestor.getClusterId() == clusterId) {
        return shared;
      }
    }
    return 0;
  }

  /** Records that a salvaged store lacks something, at a time in microseconds since 1970. */
  public static void markIncomplete(StorageEngine engine, long timeMicros) {
    WriteBatch batch = new WriteBatch();
    try (StorageView view = engine.view()) {
      put(batch, of(view).toBuilder().setIncompleteMicros(timeMicros).build());
    }
    engine.commit(batch);
  }

  /** Records durably that a store takes its history, and so its id, from a cluster to a new one. */
  public static void leave(StorageEngine engine, long clusterId) {
    WriteBatch batch = new WriteBatch();
    try (PublishedView view = StoreMeta.publish(engine)) {
      Descent old = of(view.view());
      Descent next = after(clusterId, old, view.state().revision()).setId(old.getId()).build();
      put(batch, next);
    }
    engine.commit(batch);
    engine.flush();
  }
}
