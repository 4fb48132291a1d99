package io.metastore.raft.options;

import java.time.Duration;

/**
 * Options of the work that a member does by itself: limits of the store's size, and the search for
 * wrong stores. At most one kind of automatic compaction can be on.
 *
 * @param compactionPeriod length of the history that automatic compaction keeps; zero for off
 * @param compactionRevisions number of revisions that automatic compaction keeps; 0 for off
 * @param quotaBytes size of the store at which the NOSPACE alarm is raised; 0 for 2 GiB, negative
 *     for no limit
 * @param disarmNoSpace true if a member disarms its own NOSPACE alarm when the store is below its
 *     quota again
 * @param divergence search for members with a wrong store
 */
public record MaintenanceOptions(
    Duration compactionPeriod,
    long compactionRevisions,
    long quotaBytes,
    boolean disarmNoSpace,
    DivergenceOptions divergence) {
  public MaintenanceOptions {
    if (compactionPeriod.isNegative()
        || compactionRevisions < 0
        || (compactionPeriod.isPositive() && compactionRevisions > 0)) {
      throw new IllegalArgumentException(
          ("set compaction by time or by revisions, not both, and neither may be negative:"
                  + " %s, %d revisions")
              .formatted(compactionPeriod, compactionRevisions));
    }
  }
}
