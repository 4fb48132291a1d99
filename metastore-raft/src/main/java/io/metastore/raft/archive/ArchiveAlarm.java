package io.metastore.raft.archive;

import io.metastore.backup.NoRoomException;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Alarm for an archive that cannot be written. It logs one line for each reason why a part of the
 * work fails, and one when that part succeeds again. Thread-safe.
 */
final class ArchiveAlarm {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveAlarm.class);
  private static final int REASONS_MAX = 16;

  /** Tasks of the archive. Each fails independently of the others. */
  enum Work {
    LOG,
    SNAPSHOT,
    /** The removal of files that are beyond the retention. */
    REMOVAL,
    /** The check that the archive's log advances, whichever member writes it. */
    PROGRESS,
    /** The check that no other history is in the way of a restore. */
    HISTORY
  }

  private final String name;
  private final NodeMetrics metrics;
  private final ReentrantLock lock = new ReentrantLock();
  // Changed under lock. The work that fails now, with the reasons that were logged for it.
  private final Map<Work, Set<String>> failing = new ConcurrentHashMap<>();
  // Changed under lock. Beginning of the present failures, on the clock of System.nanoTime().
  private volatile long sinceNanos;

  // Room that the last failure of the log has asked for; 0 after a failure of another kind.
  private volatile long logRoomBytes;

  /** Creates an alarm of the member with this name. */
  ArchiveAlarm(String name, NodeMetrics metrics) {
    this.name = name;
    this.metrics = metrics;
  }

  /** Returns a task that raises the alarm if its body ends with an unexpected failure. */
  TaskScope.Task watching(Work work, TaskScope.Task body) {
    return () -> {
      try {
        body.run();
      } catch (RuntimeException | Error e) {
        failed(work, new IOException(e));
        throw e;
      }
    };
  }

  /** Returns the room that the log needs to go on; 0 unless it fails for lack of room. */
  long logRoomBytes() {
    return isFailing(Work.LOG) ? logRoomBytes : 0;
  }

  void failed(Work work, IOException cause) {
    if (work == Work.LOG) {
      logRoomBytes = cause instanceof NoRoomException full ? full.neededBytes() : 0;
    }
    if (addReason(work, FileErrors.describe(cause))) {
      LogLine line = LogLine.warn(LOG).asEvent().addKeyValue("name", name);
      FailureField.add(line.addKeyValue("part", work), cause)
          .log(
              switch (work) {
                case HISTORY -> "a restore from the archive may not bring back this cluster";
                case REMOVAL -> "old files not removed from the archive; it is tried again";
                case LOG, SNAPSHOT, PROGRESS ->
                    "archive cannot be written; clients are served, and it is tried again";
              });
    }
  }

  /**
   * Marks work as failing. Returns true if the reason is new in this outage. Numbers, as in names
   * of files, do not count.
   */
  boolean addReason(Work work, String reason) {
    lock.lock();
    try {
      if (canWrite()) {
        sinceNanos = System.nanoTime();
      }
      Set<String> known = failing.computeIfAbsent(work, any -> new HashSet<>());
      if (known.isEmpty()) {
        metrics.archiveFailing(true);
      }
      return known.size() < REASONS_MAX && known.add(reason.replaceAll("\\w*\\d\\w*", ""));
    } finally {
      lock.unlock();
    }
  }

  void succeeded(Work work) {
    if (endOutage(work)) {
      LogLine.info(LOG)
          .asEvent()
          .addKeyValue("name", name)
          .addKeyValue("part", work)
          .log(
              switch (work) {
                case HISTORY -> "no other history is reported in the archive any more";
                case REMOVAL -> "the removal of old files from the archive fails no more";
                case LOG, SNAPSHOT, PROGRESS -> "archive is written again";
              });
    }
  }

  boolean isFailing(Work work) {
    return failing.containsKey(work);
  }

  /** Returns the time since the archive could last be written in whole; zero if it can now. */
  Duration failingFor() {
    return canWrite() ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - sinceNanos);
  }

  private boolean canWrite() {
    return !failing.containsKey(Work.LOG) && !failing.containsKey(Work.SNAPSHOT);
  }

  /** Returns true if this is a change. */
  private boolean endOutage(Work work) {
    lock.lock();
    try {
      boolean changed = failing.remove(work) != null;
      if (changed) {
        metrics.archiveFailing(!failing.isEmpty());
      }
      return changed;
    } finally {
      lock.unlock();
    }
  }
}
