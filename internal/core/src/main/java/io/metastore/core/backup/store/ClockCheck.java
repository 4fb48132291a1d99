package io.metastore.core.backup.store;

import io.metastore.backup.BackupException;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesFiles;
import io.metastore.backup.file.LogPiece;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.LogPosition;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.origin.OriginReader;
import io.metastore.protocol.EpochMicros;
import io.metastore.protocol.RevisionTimes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Check that no wrong clock has decided where a restore by time ends. It applies the {@linkplain
 * RevisionTimes rule of the history}. The log also shows where the clock went back, so the check
 * refuses a time whose revision depends on which of two readings of the clock was right.
 *
 * <pre>
 *   entry    1      2      3      4      5
 *   time     10:00  10:10  11:20  10:30  11:40
 *
 *   10:05    ends with entry 1
 *   10:35    refused: entry 4 is earlier than entry 3, which has ended the restore
 *   11:30    refused: entry 4 is the last one, but was written at an unknown time after entry 3
 *   11:45    ends with entry 5
 * </pre>
 *
 * <p>Belongs to one thread.
 */
final class ClockCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ClockCheck.class);

  private final SeriesFiles files;
  private final RestorePoint point;
  private final PublishedView store;
  private final LogPosition next;
  // Time of the oldest snapshot. An earlier time of a later entry is wrong beyond doubt.
  private long beginMillis;
  // Times of the entries in the store: the latest of all, and that of the last entry.
  private long latestMillis;
  private long lastMillis = Long.MAX_VALUE;
  // Earliest time after the next place.
  private long earliestMillis = Long.MAX_VALUE;
  // The last entry that was read, and the longest pauses between entries: up to the next place,
  // and after it. A clock that jumps ahead leaves a pause as long as its error.
  private long seenIndex;
  private long seenMillis;
  private long pauseBeforeMillis;
  private long pauseAfterMillis;
  private boolean wasAhead;

  /**
   * Creates the check.
   *
   * @param store the restored store
   * @param next the place whose time has ended the restore, because it is not before the point
   */
  ClockCheck(SeriesFiles files, RestorePoint point, PublishedView store, LogPosition next) {
    this.files = files;
    this.point = point;
    this.store = store;
    this.next = next;
  }

  /**
   * Reads the log around the point, and checks its times.
   *
   * @param promises what the manifests say
   * @throws BackupException if the store may not be that of the point
   */
  void run(List<LogPosition> promises) throws IOException {
    long revision = store.revisionToRead();
    long present = RevisionTimes.presentMicros(Instant.now());
    long nextMicros = EpochMicros.of(Instant.ofEpochMilli(next.getTimeMillis()));
    if (RevisionTimes.isClockAhead(point.timeMicros(), nextMicros, present)) {
      throw new BackupException(RevisionTimes.inDoubt(revision));
    }
    List<LogPosition> snapshots = files.places();
    beginMillis = snapshots.getFirst().getTimeMillis();
    snapshots.forEach(place -> seeLater(place.getIndex(), place.getTimeMillis()));
    promises.forEach(place -> seeLater(place.getIndex(), place.getTimeMillis()));
    readLog(snapshots);
    // An entry without a revision may have any time, so the origins count if the store has them.
    long originMillis = new OriginReader(store).timeMicros(revision) / 1000;
    long latest = originMillis == 0 ? latestMillis : originMillis;
    requireOrder(latest, Math.min(lastMillis, point.timeMillis()));
    requireOrder(next.getTimeMillis(), earliestMillis);
    if (wasAhead) {
      throw new BackupException(RevisionTimes.inDoubt(revision));
    }
  }

  /** Reads from the second snapshot before the point to the second one after it. */
  private void readLog(List<LogPosition> snapshots) throws IOException {
    int before = (int) snapshots.stream().filter(at -> at.getIndex() <= storeIndex()).count();
    long read = before < 2 ? 0 : snapshots.get(before - 2).getIndex();
    long end =
        before + 1 < snapshots.size() ? snapshots.get(before + 1).getIndex() : Long.MAX_VALUE;
    for (SeriesFiles.Piece piece : files.pieces()) {
      if (piece.last() > read && piece.first() <= end) {
        try {
          var _ = LogPiece.read(piece.path(), this::see);
          read = piece.last();
        } catch (BackupException e) {
          LOG.debug("a part of the log that the restore does not need is damaged", e);
        }
      }
    }
  }

  private long storeIndex() {
    return store.state().appliedIndex();
  }

  private void see(ArchivedEntry entry) {
    Commit commit =
        new Commit(
            entry.getIndex(),
            entry.getTerm(),
            EntryGroup.split(entry.getGroup().asReadOnlyByteBuffer()));
    if (commit.entries().isEmpty()) {
      return;
    }
    long millis = commit.timeMicros() == 0 ? entry.getTimeMillis() : commit.timeMicros() / 1000;
    if (entry.getIndex() <= storeIndex()) {
      latestMillis = Math.max(latestMillis, millis);
      lastMillis = millis;
    }
    seeLater(entry.getIndex(), millis);
    // Parts of the log may overlap.
    if (entry.getIndex() > seenIndex && millis >= beginMillis) {
      seeStep(entry.getIndex(), seenIndex == 0 ? 0 : millis - seenMillis);
      seenIndex = entry.getIndex();
      seenMillis = millis;
    }
  }

  /** Finds a correction of a clock that had jumped ahead before the point, however long before. */
  private void seeStep(long index, long millis) {
    if (index <= next.getIndex()) {
      pauseBeforeMillis = Math.max(pauseBeforeMillis, millis);
    } else if (millis >= 0) {
      pauseAfterMillis = Math.max(pauseAfterMillis, millis);
    } else if (-millis > Math.max(pauseAfterMillis, RevisionTimes.STEP_MAX.toMillis())) {
      wasAhead |= -millis <= pauseBeforeMillis;
    }
  }

  private void seeLater(long index, long millis) {
    if (index > next.getIndex() && millis >= beginMillis) {
      earliestMillis = Math.min(earliestMillis, millis);
    }
  }

  private void requireOrder(long firstMillis, long secondMillis) throws BackupException {
    if (firstMillis - RevisionTimes.STEP_MAX.toMillis() > secondMillis) {
      throw new BackupException(
          ("the cluster's clock went back from %s, so the revision of that time is in doubt: give"
                  + " a revision. By the recorded times it is near revision %d")
              .formatted(Instant.ofEpochMilli(firstMillis), store.revisionToRead()));
    }
  }
}
