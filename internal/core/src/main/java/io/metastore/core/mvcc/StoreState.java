package io.metastore.core.mvcc;

import io.metastore.api.storage.StorageException;
import java.nio.ByteBuffer;

/**
 * Figures of the store as a whole, in one record of META. Every batch writes them.
 *
 * @param appliedIndex log index of the last applied entry, 0 for none
 * @param appliedTerm Raft term of that entry
 * @param revision main revision; 1 in an empty store
 * @param compactedRevision the compaction mark, below which nothing can be read; {@link
 *     #NEVER_COMPACTED} if there was no compaction, which differs from a compaction at 0
 * @param keys number of live keys
 * @param alarms restrictions that every command needs to know. Bit {@code n} is set if a member has
 *     raised the alarm of type {@code n}, as a copy of what ALARM contains; the two highest bits
 *     are {@link #MIRROR} and {@link #PARTIAL}, and the lowest is {@link #SEALED}
 */
public record StoreState(
    long appliedIndex,
    long appliedTerm,
    long revision,
    long compactedRevision,
    long keys,
    int alarms) {
  /** Value before the first compaction. As in etcd, the first compaction may be at 0. */
  public static final long NEVER_COMPACTED = -1;

  /** In {@link #alarms}: the cluster takes no writes, because another one may replace it. */
  public static final int SEALED = 1;

  /** In {@link #alarms}: the store mirrors another cluster and takes no other changes. */
  public static final int MIRROR = 1 << 30;

  /** In {@link #alarms}: the store is a mirror that cannot be read, because a part is missing. */
  public static final int PARTIAL = 1 << 31;

  /** First byte of the stored form, which is the format of the whole store. */
  static final byte FORMAT = 5;

  private static final int BYTES = 1 + 5 * Long.BYTES + Integer.BYTES;

  /** Returns the state of an empty store. */
  public static StoreState empty() {
    return new StoreState(0, 0, 1, NEVER_COMPACTED, 0, 0);
  }

  /** Returns true if the store mirrors another cluster and takes no other changes. */
  public boolean isMirror() {
    return (alarms & MIRROR) != 0;
  }

  /** Returns true if the store is a mirror that cannot be read, because a part is missing. */
  public boolean isPartial() {
    return (alarms & PARTIAL) != 0;
  }

  /** Returns true if the cluster takes no writes, because another one may replace it. */
  public boolean isSealed() {
    return (alarms & SEALED) != 0;
  }

  /** Returns the stored form. */
  public byte[] encoded() {
    return ByteBuffer.allocate(BYTES)
        .put(FORMAT)
        .putLong(appliedIndex)
        .putLong(appliedTerm)
        .putLong(revision)
        .putLong(compactedRevision)
        .putLong(keys)
        .putInt(alarms)
        .array();
  }

  /**
   * Decodes the stored form.
   *
   * @throws StorageException if it is damaged or has another format
   */
  public static StoreState decode(byte[] encoded) {
    ByteBuffer in = ByteBuffer.wrap(encoded);
    if (encoded.length != BYTES || in.get() != FORMAT) {
      throw new StorageException(
          "the store's state record is damaged: " + encoded.length + " bytes");
    }
    return new StoreState(
        in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt());
  }
}
