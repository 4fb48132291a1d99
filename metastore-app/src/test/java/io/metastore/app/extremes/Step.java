package io.metastore.app.extremes;

/** Part of a workload. */
sealed interface Step {
  Disturbance meanwhile();

  /** Creation of all keys, with a number of puts in each request. */
  record Fill(int putsEach, Crowd writers, Watchers watchers, Disturbance meanwhile)
      implements Step {}

  /** Request that changes no key. Each client repeats it for a moment. */
  record Read(Query query, int keys, Crowd readers, Disturbance meanwhile) implements Step {}

  /** Watch of the events that created the keys. */
  record Replay(Watchers watchers, Disturbance meanwhile) implements Step {}

  /** Removal of all keys. */
  record Remove(Removal by, Crowd writers, Watchers watchers, Disturbance meanwhile)
      implements Step {}

  /** Clients that watch the first keys. */
  record Watchers(int keys, boolean prevKv, boolean fragments, Crowd crowd) {}

  enum Query {
    GET,
    RANGE,
    STREAM,
    SORTED_BY_KEY,
    SORTED_BY_VALUE,
    TXN_OF_GETS,
    LEASE_KEYS,
    RENEWAL,
    LOGIN
  }

  enum Removal {
    REVOKE,
    DELETE,
    DELETE_WITH_PREV_KV,
    DELETE_EACH_WITH_PREV_KV,
    TXN_OF_RANGE_AND_DELETE
  }
}
