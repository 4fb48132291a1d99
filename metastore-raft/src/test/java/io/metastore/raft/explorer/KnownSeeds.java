package io.metastore.raft.explorer;

import java.util.List;

/**
 * Seeds whose schedules have found a bug. Every build runs them. A seed repeats a bug only by
 * chance, and not after a change of {@link Plan}. So prefer a test that sets the order of events.
 */
final class KnownSeeds {
  static final List<Long> ALL = List.of();

  /** Those of the schedules with automatic membership. */
  static final List<Long> WITH_INSTANCES = List.of();

  private KnownSeeds() {}
}
