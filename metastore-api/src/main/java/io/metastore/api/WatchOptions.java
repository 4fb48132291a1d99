package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;

/**
 * Options of a watch, for example {@code WatchOptions.of(Keys.prefix("/app/")).from(revision +
 * 1).withPrevious()}. Immutable.
 *
 * @param keys the keys to watch
 * @param startRevision the first revision whose changes are delivered; 0 for the changes from now
 *     on
 * @param puts true to deliver puts
 * @param deletes true to deliver deletions
 * @param previous true to deliver the entry before each change as well
 */
@CheckReturnValue
public record WatchOptions(
    Keys keys, long startRevision, boolean puts, boolean deletes, boolean previous) {
  /** Returns options for all changes of these keys from now on. */
  public static WatchOptions of(Keys keys) {
    return new WatchOptions(keys, 0, true, true, false);
  }

  /**
   * Returns these options with a first revision. It may lie in the past or in the future, but must
   * not be compacted.
   */
  public WatchOptions from(long revision) {
    return new WatchOptions(keys, revision, puts, deletes, previous);
  }

  /**
   * Returns these options without deletions.
   *
   * @throws IllegalArgumentException if they are without puts already
   */
  public WatchOptions putsOnly() {
    requireLeft(puts);
    return new WatchOptions(keys, startRevision, true, false, previous);
  }

  /**
   * Returns these options without puts.
   *
   * @throws IllegalArgumentException if they are without deletions already
   */
  public WatchOptions deletesOnly() {
    requireLeft(deletes);
    return new WatchOptions(keys, startRevision, false, true, previous);
  }

  private static void requireLeft(boolean delivered) {
    if (!delivered) {
      throw new IllegalArgumentException(
          "putsOnly and deletesOnly exclude each other: call neither to get both kinds of changes");
    }
  }

  /**
   * Returns these options with the entry before each change. An event lacks it if it was compacted.
   */
  public WatchOptions withPrevious() {
    return new WatchOptions(keys, startRevision, puts, deletes, true);
  }
}
