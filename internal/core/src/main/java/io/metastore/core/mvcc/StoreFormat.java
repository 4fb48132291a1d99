package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.version.ClusterVersion;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Formats of a store. The format is the first byte of the {@link StoreState}.
 *
 * <p>Format 4 is that of data directories of format 1. It has the records of format 5, but belongs
 * to a log whose entries are not in groups, and has no mirrors.
 *
 * <p>A store of a later format must have the first release that reads it in META, under the key
 * {@code release}. Earlier releases name that one in their refusal. Stateless.
 */
public final class StoreFormat {
  private static final byte FORMER = 4;
  private static final byte[] RELEASE_KEY = "release".getBytes(StandardCharsets.US_ASCII);

  private StoreFormat() {}

  /** Returns the key of the cluster version in MEMBER. */
  public static byte[] clusterVersionKey() {
    return new byte[] {3};
  }

  /** Returns the cluster version of a store, which decides on the layout of new records. */
  public static VersionRecord clusterVersion(StorageView view) {
    return view.get(Keyspace.MEMBER, clusterVersionKey())
        .map(
            row ->
                StoredMessages.decode(
                    VersionRecord.parser(), row, "the record of the cluster version"))
        .orElseGet(ClusterVersion.V2::record);
  }

  /** Reads the state of a store of today's format. */
  static StoreState state(StorageView view) {
    return view.get(Keyspace.META, StoreMeta.STATE_KEY)
        .map(encoded -> decode(view, encoded))
        .orElseGet(StoreState::empty);
  }

  private static StoreState decode(StorageView view, byte[] encoded) {
    if (encoded.length > 0 && encoded[0] > StoreState.FORMAT) {
      throw StorageException.newerFormat(
          "the store has format " + encoded[0],
          view.get(Keyspace.META, RELEASE_KEY)
              .map(release -> new String(release, StandardCharsets.UTF_8))
              .orElse(""));
    }
    return StoreState.decode(encoded);
  }

  /**
   * Returns the state that a store has after {@link #migrate}.
   *
   * @throws StorageException if the store is damaged or of a newer release
   */
  public static StoreState migratedState(StorageView view) {
    return converted(view).orElseGet(() -> state(view));
  }

  /** Gives a store today's format, durably and in one step. It may have that format already. */
  public static void migrate(StorageEngine engine) {
    WriteBatch batch = new WriteBatch();
    try (StorageView view = engine.view()) {
      converted(view)
          .ifPresent(state -> batch.put(Keyspace.META, StoreMeta.STATE_KEY, state.encoded()));
    }
    engine.commit(batch);
    engine.flush();
  }

  private static Optional<StoreState> converted(StorageView view) {
    return view.get(Keyspace.META, StoreMeta.STATE_KEY)
        .filter(encoded -> encoded.length > 0 && encoded[0] == FORMER)
        .map(StoreFormat::convert);
  }

  private static StoreState convert(byte[] former) {
    byte[] encoded = former.clone();
    encoded[0] = StoreState.FORMAT;
    StoreState state = StoreState.decode(encoded);
    return new StoreState(
        state.appliedIndex(),
        state.appliedTerm(),
        state.revision(),
        state.compactedRevision(),
        state.keys(),
        // In format 4 these bits stand for alarms of unknown types, which forbid nothing.
        state.alarms() & ~(StoreState.MIRROR | StoreState.PARTIAL));
  }
}
