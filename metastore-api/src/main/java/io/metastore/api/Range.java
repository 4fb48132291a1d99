package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;

/**
 * Read of one key or of a range of keys. {@code
 * Range.of(Keys.prefix("/app/")).limit(10).at(revision)} reads ten keys as they were at a revision.
 * Immutable.
 *
 * @param keys the keys to read
 * @param limit largest number of keys to return, 0 for all
 * @param revision the revision to read at, 0 for the current one
 * @param sort order of the result
 * @param fetch parts of each entry to return
 * @param consistency how recent the data must be
 * @param filter restricts the result to some of the keys by their revisions
 */
@CheckReturnValue
public record Range(
    Keys keys,
    long limit,
    long revision,
    Sort sort,
    Fetch fetch,
    Consistency consistency,
    Filter filter)
    implements Operation {
  /** Parts of an entry that a range returns. */
  public enum Fetch {
    /** Keys with their values. */
    EVERYTHING,
    /** Keys without values. */
    KEYS,
    /** No entries, only their number. */
    COUNT
  }

  /** Guarantee about how recent the data of a read is. */
  public enum Consistency {
    /** The read sees every write that was acknowledged before it began. */
    LINEARIZABLE,
    /**
     * The read sees the state of the answering member, which may be old. It works without a leader.
     */
    SERIALIZABLE
  }

  /** Attribute of a key that a result is sorted by. */
  public enum SortBy {
    /** The key. */
    KEY,
    /** The value. */
    VALUE,
    /** The number of puts since the key was created. */
    VERSION,
    /** The revision in which the key was created. */
    CREATE_REVISION,
    /** The revision of the last put. */
    MOD_REVISION
  }

  /**
   * Order of a result.
   *
   * @param by the attribute to sort by
   * @param descending true for the largest first
   */
  public record Sort(SortBy by, boolean descending) {
    /** By key, the smallest first. */
    public static final Sort BY_KEY = new Sort(SortBy.KEY, false);
  }

  /**
   * Interval of revisions. Both ends are included.
   *
   * @param min the first revision, 0 for no lower bound
   * @param max the last revision, 0 for no upper bound
   */
  public record Revisions(long min, long max) {
    /** All revisions. */
    public static final Revisions ALL = new Revisions(0, 0);

    private Revisions within(Revisions other) {
      long last = max == 0 || other.max == 0 ? max + other.max : Math.min(max, other.max);
      return new Revisions(Math.max(min, other.min), last);
    }
  }

  /**
   * Restriction of a result to keys with certain revisions.
   *
   * @param modified the revisions in which the last put of a key must be
   * @param created the revisions in which a key must have been created
   */
  public record Filter(Revisions modified, Revisions created) {
    /** No restriction. */
    public static final Filter NONE = new Filter(Revisions.ALL, Revisions.ALL);
  }

  /** Returns a linearizable read of these keys at the current revision, in key order. */
  public static Range of(Keys keys) {
    return new Range(
        keys, 0, 0, Sort.BY_KEY, Fetch.EVERYTHING, Consistency.LINEARIZABLE, Filter.NONE);
  }

  /** Returns a linearizable read of one key at the current revision. */
  public static Range of(Bytes key) {
    return of(Keys.one(key));
  }

  /** Returns a linearizable read of one key at the current revision. */
  public static Range of(String key) {
    return of(Keys.one(key));
  }

  /** Returns the same read of other keys. */
  public Range keys(Keys other) {
    return new Range(other, limit, revision, sort, fetch, consistency, filter);
  }

  /** Returns the same read with a limit on the number of keys. */
  public Range limit(long max) {
    return new Range(keys, max, revision, sort, fetch, consistency, filter);
  }

  /** Returns the same read at an earlier revision, which must not be compacted. */
  public Range at(long pastRevision) {
    return new Range(keys, limit, pastRevision, sort, fetch, consistency, filter);
  }

  /** Returns the same read with the result in ascending order. */
  public Range ascending(SortBy by) {
    return sort(new Sort(by, false));
  }

  /** Returns the same read with the result in descending order. */
  public Range descending(SortBy by) {
    return sort(new Sort(by, true));
  }

  private Range sort(Sort order) {
    return new Range(keys, limit, revision, order, fetch, consistency, filter);
  }

  /** Returns the same read without values. */
  public Range keysOnly() {
    return fetch(Fetch.KEYS);
  }

  /** Returns the same read without entries: only their number. */
  public Range countOnly() {
    return fetch(Fetch.COUNT);
  }

  private Range fetch(Fetch parts) {
    return new Range(keys, limit, revision, sort, parts, consistency, filter);
  }

  /** Returns the same read from the state of the answering member, which may be old. */
  public Range serializable() {
    return new Range(keys, limit, revision, sort, fetch, Consistency.SERIALIZABLE, filter);
  }

  /** Returns the same read, further restricted to keys whose last put was in these revisions. */
  public Range modifiedIn(Revisions revisions) {
    return new Range(
        keys,
        limit,
        revision,
        sort,
        fetch,
        consistency,
        new Filter(filter.modified().within(revisions), filter.created()));
  }

  /** Returns the same read, further restricted to keys that were created in these revisions. */
  public Range createdIn(Revisions revisions) {
    return new Range(
        keys,
        limit,
        revision,
        sort,
        fetch,
        consistency,
        new Filter(filter.modified(), filter.created().within(revisions)));
  }
}
