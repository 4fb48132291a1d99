package io.metastore.raft.options;

import java.nio.file.Path;
import java.time.Duration;

/**
 * Options of the archive, from which a cluster can be restored as it was at any time.
 *
 * @param directory directory of the archive, which must exist. Members may share it
 * @param retention length of the history that is kept, at least
 * @param interval longest time until a write is in the archive
 * @param snapshotInterval time between two snapshots of the store. A restore needs the last one
 *     before its time, and the log after it
 */
public record ArchiveOptions(
    Path directory, Duration retention, Duration interval, Duration snapshotInterval) {
  public ArchiveOptions {
    if (retention.isNegative() || !interval.isPositive() || !snapshotInterval.isPositive()) {
      throw new IllegalArgumentException(
          ("the retention must not be negative, and both intervals must be positive:"
                  + " retention %s, interval %s, snapshots %s")
              .formatted(retention, interval, snapshotInterval));
    }
  }
}
