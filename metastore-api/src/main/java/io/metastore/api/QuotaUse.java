package io.metastore.api;

import java.util.Objects;

/**
 * Quota of a prefix beside its use. Immutable.
 *
 * @param quota the prefix and its limits
 * @param bytes size of all versions that no compaction has removed. A version counts with its key,
 *     its value and 32 bytes. A delete is a version without a value
 * @param historyBytes the part of the bytes that a compaction can free
 * @param keys number of keys that exist
 * @param complete false while the cluster counts. A new quota then shows only the writes since it
 *     was set. After a compaction, the bytes still include the removed history
 */
public record QuotaUse(
    PrefixQuota quota, long bytes, long historyBytes, long keys, boolean complete) {
  /** Checks that no component is null. */
  public QuotaUse {
    Objects.requireNonNull(quota, "quota");
  }

  /** Returns the used share of the limit that is nearest: 1 at that limit, and more beyond it. */
  public double share() {
    return Math.max(
        (double) bytes / quota.bytesMax().orElse(Long.MAX_VALUE),
        (double) keys / quota.keysMax().orElse(Long.MAX_VALUE));
  }
}
