package io.metastore.raft.archive;

import io.metastore.backup.location.Location;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * Arrangement of {@linkplain ScheduledSnapshots scheduled snapshots} in their target. Belongs to
 * the thread of the schedule.
 */
public interface SnapshotLayout {
  /** Returns the folder for the next snapshot; empty while this member need not save any. */
  Optional<Location> folder();

  /** Returns the time at which the newest usable snapshot was begun; empty if there is none. */
  Optional<Instant> newest(Instant now) throws IOException;

  /**
   * Returns true if the target has lost what a restore needs. Called often while nothing is due.
   */
  default boolean isLost() {
    return false;
  }

  /** Saves a snapshot, durably. */
  void save(Instant now) throws IOException;

  /** Removes what is beyond the retention. Returns false after a failure, which it reports. */
  boolean removeOld(Instant now);

  /** Returns true while another task cannot write to the target, which may be full. */
  boolean needsRoom();

  /** Reports that the target has a recent snapshot, so that an earlier failure is over. */
  default void nothingDue() {}

  /** Reports that a snapshot was not saved. Thread-safe. */
  void failed(IOException cause, Instant nextTry);
}
