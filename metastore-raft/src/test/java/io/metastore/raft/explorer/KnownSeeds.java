package io.metastore.raft.explorer;

import java.util.List;

/**
 * Seeds whose schedules have found a bug, real or planted. Every build runs them. A change of
 * {@link Plan} gives them other schedules, so run the planted bugs after it.
 */
final class KnownSeeds {
  static final List<Long> ALL = List.of();

  /** Those of the schedules with automatic membership. */
  static final List<Long> WITH_INSTANCES = List.of();

  private KnownSeeds() {}
}
