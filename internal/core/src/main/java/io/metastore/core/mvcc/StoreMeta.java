package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Layout of the META keyspace. */
public final class StoreMeta {
  /** Key for the {@link StoreState}. */
  public static final byte[] STATE_KEY = "state".getBytes(StandardCharsets.US_ASCII);

  // Not replicated: this member's progress in removing unreadable data.
  public static final byte[] PURGE_KEY = "purge".getBytes(StandardCharsets.US_ASCII);

  /** Key for the state of a mirror. */
  public static final byte[] MIRROR_KEY = "mirror".getBytes(StandardCharsets.US_ASCII);

  /** Key that exists while the store waits for a {@link RevisionJump}. */
  static final byte[] JUMP_KEY = "jump".getBytes(StandardCharsets.US_ASCII);

  /** Key for the table of the quotas by prefix. */
  public static final byte[] QUOTAS_KEY = "quotas".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] QUOTA_USE_PREFIX = "quota-use".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] ORIGIN_PREFIX = "origin".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] WHEN_PREFIX = "when".getBytes(StandardCharsets.US_ASCII);

  /** Key for the doubts about the clock. It has the prefix of the times, so it goes with them. */
  public static final byte[] CLOCK_KEY = WHEN_PREFIX.clone();

  private static final byte[] WHO_PREFIX = "who".getBytes(StandardCharsets.US_ASCII);
  // Not replicated: rows of the count index.
  private static final byte[] COUNT_PREFIX = "count".getBytes(StandardCharsets.US_ASCII);
  // Not replicated: rows of the key index.
  private static final byte[] KEY_INDEX_PREFIX = "keys".getBytes(StandardCharsets.US_ASCII);
  // Not replicated: log index of the snapshot that this member's store was made from.
  private static final byte[] INSTALLED_KEY = "installed".getBytes(StandardCharsets.US_ASCII);

  private StoreMeta() {}

  /** Returns the prefixes of the rows that have a meaning only in the store's own cluster. */
  public static List<byte[]> prefixesOfCluster() {
    return List.of(originPrefix(), MIRROR_KEY.clone(), JUMP_KEY.clone(), INSTALLED_KEY.clone());
  }

  /** Returns the prefixes of the optional rows that rely on revisions without a gap. */
  public static List<byte[]> prefixesOfRevisions() {
    return List.of(WHEN_PREFIX.clone(), WHO_PREFIX.clone(), countPrefix(), keyIndexPrefix());
  }

  /** Returns the common prefix of the keys for the count index. */
  public static byte[] countPrefix() {
    return COUNT_PREFIX.clone();
  }

  /** Returns the key for a row of the count index. */
  public static byte[] countKey(long row) {
    return numbered(COUNT_PREFIX, row);
  }

  /** Returns the common prefix of the keys for the key index. */
  public static byte[] keyIndexPrefix() {
    return KEY_INDEX_PREFIX.clone();
  }

  /** Returns the common prefix of the keys for all origins. */
  public static byte[] originPrefix() {
    return ORIGIN_PREFIX.clone();
  }

  /** Returns the key for the applied batches of an origin. */
  public static byte[] originKey(long origin) {
    return numbered(ORIGIN_PREFIX, origin);
  }

  /** Returns the key for a page with the origins of revisions. */
  public static byte[] whenKey(long page) {
    return numbered(WHEN_PREFIX, page);
  }

  /** Returns the key for the name of a user in those pages. */
  public static byte[] whoKey(long user) {
    return numbered(WHO_PREFIX, user);
  }

  /** Returns the key for an update of the quotas' use. */
  public static byte[] quotaUpdateKey(long update) {
    return numbered(QUOTA_USE_PREFIX, update);
  }

  private static byte[] numbered(byte[] prefix, long number) {
    return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(number).array();
  }

  /**
   * Records durably that the store was made from a snapshot. The member's log may then begin after
   * the snapshot's index, or end before it.
   */
  public static void recordInstalledSnapshot(StorageEngine engine) {
    long index;
    try (PublishedView view = publish(engine)) {
      index = view.state().appliedIndex();
    }
    WriteBatch batch = new WriteBatch();
    batch.put(Keyspace.META, INSTALLED_KEY, ByteBuffer.allocate(Long.BYTES).putLong(index).array());
    engine.commit(batch);
    engine.flush();
  }

  /**
   * Returns the log index of the snapshot that a store was made from; 0 if it was made from the log
   * alone.
   */
  public static long installedSnapshotIndex(StorageView view) {
    return view.get(Keyspace.META, INSTALLED_KEY)
        .map(encoded -> ByteBuffer.wrap(encoded).getLong())
        .orElse(0L);
  }

  /**
   * Returns a view of the engine's contents, after opening it or after a batch. The caller must
   * close it.
   *
   * @throws io.metastore.api.storage.StorageException if the store is damaged or of a newer release
   */
  public static PublishedView publish(StorageEngine engine) {
    return publish(engine, DiskReaders.NONE);
  }

  /** Like {@link #publish(StorageEngine)}, for a view whose values several threads may load. */
  public static PublishedView publish(StorageEngine engine, DiskReaders diskReaders) {
    StorageView view = engine.view();
    try {
      return new PublishedView(StoreFormat.state(view), view, diskReaders);
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
  }
}
