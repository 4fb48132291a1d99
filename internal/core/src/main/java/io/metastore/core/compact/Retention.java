package io.metastore.core.compact;

import io.metastore.core.mvcc.Revision;

/**
 * Rule for the versions of a key that remain after a compaction at a mark:
 *
 * <ul>
 *   <li>every version at the mark or after it, tombstones too, because watches may start at the
 *       mark;
 *   <li>the last version before the mark, if there is none at the mark and it is not a tombstone: a
 *       read at the mark returns it, and the next event has it as {@code prev_kv}.
 * </ul>
 *
 * <p>For mark 5 and a key with the versions
 *
 * <pre>
 *   2 put   3 put   4 put   7 put        4 and 7 stay
 *   2 put   3 put   5 put   7 put        5 and 7 stay
 *   2 put   4 †             7 put        7 stays
 *   2 put           5 †     7 put        5† and 7 stay
 * </pre>
 *
 * <p>The rule depends on nothing else, so all members retain the same versions. Source: etcd {@code
 * server/storage/mvcc/key_index.go} (behaviour 36 of the contract).
 */
public final class Retention {
  private Retention() {}

  /** Returns true if a version is kept whatever other versions its key has. */
  public static boolean isAlwaysRetained(Revision version, long mark) {
    return version.main() >= mark;
  }

  /**
   * Returns true if a version is kept.
   *
   * @param next main revision of the key's next version; {@link Long#MAX_VALUE} if there is none
   */
  public static boolean isRetained(Revision version, boolean tombstone, long next, long mark) {
    return isAlwaysRetained(version, mark) || (next > mark && !tombstone);
  }
}
