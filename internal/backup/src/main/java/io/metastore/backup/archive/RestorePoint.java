package io.metastore.backup.archive;

import io.metastore.core.message.LogPosition;
import io.metastore.protocol.EpochMicros;
import java.time.Instant;

/**
 * Point in the history of a cluster: everything up to a revision, up to a time, or up to the end.
 *
 * @param revision the last revision; {@link Long#MAX_VALUE} if it does not matter
 * @param timeMicros time of the last revision at the latest, in microseconds since 1970. {@link
 *     Long#MAX_VALUE} if it does not matter
 */
public record RestorePoint(long revision, long timeMicros) {
  /** The end of an archive. */
  public static final RestorePoint NEWEST = new RestorePoint(Long.MAX_VALUE, Long.MAX_VALUE);

  /** Returns the point at which a revision had just been made. */
  public static RestorePoint atRevision(long revision) {
    return new RestorePoint(revision, Long.MAX_VALUE);
  }

  /** Returns the point at a time. */
  public static RestorePoint atTime(Instant time) {
    return new RestorePoint(Long.MAX_VALUE, EpochMicros.of(time));
  }

  /** Returns the time with the precision of an archive's own times. */
  public long timeMillis() {
    return timeMicros == Long.MAX_VALUE ? Long.MAX_VALUE : timeMicros / 1000;
  }

  /** Returns true if a store was at or after this place, and at or before the other one. */
  public boolean isWithin(LogPosition from, LogPosition to) {
    return revision >= from.getRevision()
        && timeMillis() >= from.getTimeMillis()
        && (revision == Long.MAX_VALUE || revision <= to.getRevision())
        && (timeMicros == Long.MAX_VALUE || timeMillis() <= to.getTimeMillis());
  }

  /**
   * Returns true if a snapshot is a base for the way to this point. One with the revision itself
   * may already have later changes of leases and users, which make no revision.
   */
  public boolean isAfter(LogPosition snapshot) {
    return revision > snapshot.getRevision() && timeMillis() >= snapshot.getTimeMillis();
  }
}
