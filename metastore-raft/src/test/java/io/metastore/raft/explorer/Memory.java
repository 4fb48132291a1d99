package io.metastore.raft.explorer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What a member remembers for as long as it keeps its data directory.
 *
 * @param met for each other member, the number of its latest run that has reached this one
 */
record Memory(Promises promises, Map<String, Integer> met) {
  Memory(Promises promises) {
    this(promises, new ConcurrentHashMap<>());
  }
}
