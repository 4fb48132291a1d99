package io.metastore.core.backup.store;

import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSource;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesFiles;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.file.LogPiece;
import io.metastore.core.apply.AppliedEntries;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.LogPosition;
import io.metastore.core.mirror.MirrorTable;
import io.metastore.core.mvcc.PublishedView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Store as it was at one point of a series. It is made in an engine, by the state machine that the
 * members run: from the last intact snapshot before the point, and the log after it.
 *
 * <p>Belongs to one thread, and does not own the engine.
 */
public final class ArchivedStore implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ArchivedStore.class);

  private static final int BATCH_MAX = 64;
  private static final long BATCH_BYTES_MAX = 8L << 20;

  private final ArchiveSeries series;
  private final StateMachine store;
  private final PublishedView view;

  private ArchivedStore(ArchiveSeries series, StateMachine store, PublishedView view) {
    this.series = series;
    this.store = store;
    this.view = view;
  }

  /** Source of the engine in which the log is applied. */
  @FunctionalInterface
  public interface Loader<E extends Exception> {
    /**
     * Returns an engine with the contents of a snapshot.
     *
     * @throws BackupException if the snapshot is damaged; a call for an older one may follow
     */
    StorageEngine load(BackupFile snapshot) throws IOException, E;
  }

  private record Base(BackupHeader header, StorageEngine engine) {}

  /**
   * Writes the records of a snapshot into an empty engine, which stays empty if they are damaged.
   */
  public static StorageEngine fill(StorageEngine engine, BackupFile snapshot) throws IOException {
    snapshot.verify();
    BackupHeader header = snapshot.header();
    try (StoreWriter writer = new StoreWriter(engine, header)) {
      snapshot.copyTo(writer);
      engine.commit(MirrorTable.restoring(header.getMirror(), writer.finish()));
    }
    engine.commit(AppliedEntries.restoring(header.getAppliedOriginsList()));
    return engine;
  }

  /**
   * Makes the store.
   *
   * @param point must be within the series' {@linkplain ArchiveSeries#coverage() coverage}
   * @throws BackupException if a file that is needed is damaged or missing. The message says up to
   *     which revision the series can be restored. Also if a wrong clock leaves the revision of a
   *     time in doubt
   */
  public static <E extends Exception> ArchivedStore open(
      ArchiveSeries series, RestorePoint point, Loader<E> loader) throws IOException, E {
    // Before the files are listed, because a running member adds files, and then promises them.
    List<LogPosition> promises = List.copyOf(series.manifests().warm().promises().values());
    SeriesFiles files = series.files();
    if (promises.isEmpty()) {
      LOG.warn("{} has no intact manifest: the end of its log may be missing", series.folder());
    }
    Base base = base(series, files, point, loader);
    BackupHeader header = base.header();
    StateMachine store = StateMachine.openUpTo(base.engine(), point.revision());
    try (Replay replay = new Replay(store, point, promises, header.getRevisionMicros() != 0)) {
      PublishedView view = replay.run(files, series);
      try {
        if (view.state().isPartial()) {
          throw new BackupException(
              "at that point a migration into the cluster had copied only a part of the data;"
                  + " choose a later point");
        }
        if (replay.next != null) {
          new ClockCheck(files, point, view, replay.next).run(promises);
        }
      } catch (IOException | RuntimeException e) {
        view.close();
        throw e;
      }
      return new ArchivedStore(series, store, view);
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Loads the newest snapshot before a point that can be read to its end. */
  private static <E extends Exception> Base base(
      ArchiveSeries series, SeriesFiles files, RestorePoint point, Loader<E> loader)
      throws IOException, E {
    Optional<BackupException> damage = Optional.empty();
    for (SeriesFiles.Snapshot snapshot : files.snapshots().reversed()) {
      boolean oldest = snapshot.equals(files.snapshots().getFirst());
      try {
        BackupFile base = BackupFile.open(snapshot.path());
        LogPosition place = SeriesFiles.place(base);
        if (point.isAfter(place) || (oldest && point.isWithin(place, place))) {
          // The clock of its member may have been behind the times of the revisions.
          if (oldest || base.header().getRevisionMicros() <= point.timeMicros()) {
            return new Base(base.header(), loader.load(base));
          }
        }
      } catch (BackupException e) {
        if (e.isNewerFormat()) {
          throw e;
        }
        if (!oldest) {
          LOG.warn("a snapshot is damaged, an older one is tried: {}", e.getMessage());
        }
        damage = Optional.of(e);
      }
    }
    throw damage.orElseGet(
        () -> new BackupException(series.folder() + " has no snapshot before that point"));
  }

  /**
   * Application of the log up to a point. An entry that is later than the point but makes no
   * revision may have its time from a wrong clock, so the next revision decides whether it counts.
   */
  private static final class Replay implements LogPiece.Entries, AutoCloseable {
    private final StateMachine store;
    private final RestorePoint point;
    private final List<LogPosition> promises;
    private final List<Commit> batch = new ArrayList<>();
    private long batchBytes;
    // Index of the last entry in the store or in the batch.
    private long last;
    // End of the last part. At the snapshot, which is within a part, the hash is not known.
    private LogPosition at;
    // True if a part has another entry there.
    private boolean forked;
    private boolean arrived;
    // True if the last entry that was read has a time from its leader.
    private boolean timed;
    // The store before the first such entry since the last revision.
    private @Nullable PublishedView candidate;
    // The place whose time shows that nothing up to the point is missing. Null unless the point is
    // a time.
    private @Nullable LogPosition next;

    Replay(StateMachine store, RestorePoint point, List<LogPosition> promises, boolean timed) {
      this.timed = timed;
      this.store = store;
      this.point = point;
      this.promises = promises;
      this.last = store.state().appliedIndex();
      at = place(last, 0);
    }

    /** Returns the store at the point, which the caller must close. */
    PublishedView run(SeriesFiles files, ArchiveSeries series) throws IOException {
      try {
        applyLog(files, series);
      } catch (BackupException | IllegalStateException e) {
        if (candidate == null || forked) {
          throw e;
        }
        LOG.debug("the log after the point cannot be applied", e);
      }
      PublishedView result = candidate == null ? store.acquire() : candidate;
      candidate = null;
      return result;
    }

    private void applyLog(SeriesFiles files, ArchiveSeries series) throws IOException {
      var unread = new ArrayList<>(files.pieces());
      String damage = "";
      flush();
      while (!arrived) {
        Optional<SeriesFiles.Piece> file = SeriesFiles.after(unread, at.getIndex());
        if (file.isEmpty()) {
          break;
        }
        unread.remove(file.get());
        LogPiece piece;
        try {
          piece = LogPiece.read(file.get().path(), this);
        } catch (BackupException e) {
          if (e.isNewerFormat()) {
            throw e;
          }
          // Another member may have written the same entries. Those before the damage were checked.
          damage = e.getMessage() + "; ";
          flush();
          continue;
        }
        damage = "";
        compare(piece.header().getAfter().getIndex(), piece.header().getAfter().getHash());
        if (forked) {
          throw new BackupException(file.get().path() + " continues the log of another history");
        }
        at = piece.end();
        flush();
      }
      if (!arrived && candidate == null && endsTooEarly(files, at)) {
        long revision = store.state().revision();
        throw new BackupException(
            point.timeMicros() != Long.MAX_VALUE
                    && series.coverage().filter(Coverage::endsBeforeItBegins).isPresent()
                ? ("the cluster's clock went back, so the revision of that time is in doubt: give a"
                    + " revision, up to "
                    + revision)
                : damage + series.lacksLog(at.getIndex(), revision));
      }
    }

    private void compare(long index, long hash) {
      forked |= index == at.getIndex() && hash != at.getHash() && hash != 0 && at.getHash() != 0;
    }

    /**
     * Returns true if the point may be after the entry with which the intact log ends. A damaged
     * last part that no manifest promises does not count: it was written just before a crash.
     */
    private boolean endsTooEarly(SeriesFiles files, LogPosition end) throws IOException {
      long index = end.getIndex();
      if (point.timeMicros() == Long.MAX_VALUE) {
        return point.revision() != Long.MAX_VALUE
            || promises.stream().anyMatch(promise -> promise.getIndex() > index)
            || files.pieces().stream().anyMatch(piece -> piece.first() > index + 1)
            || files.snapshots().stream().anyMatch(snapshot -> snapshot.index() > index);
      }
      // Something must show that there was no later entry yet at the point's time.
      next =
          Stream.of(List.of(end), promises, files.places())
              .flatMap(List::stream)
              .filter(at -> at.getIndex() <= index && at.getTimeMillis() >= point.timeMillis())
              .min(Comparator.comparingLong(LogPosition::getTimeMillis))
              .orElse(null);
      return next == null;
    }

    @Override
    public void add(ArchivedEntry entry) {
      Commit commit =
          new Commit(
              entry.getIndex(),
              entry.getTerm(),
              EntryGroup.split(entry.getGroup().asReadOnlyByteBuffer()));
      timed = commit.entries().isEmpty() ? timed : commit.timeMicros() != 0;
      // Parts of the log that different members have written may overlap.
      if (arrived || entry.getIndex() <= last) {
        compare(entry.getIndex(), SeriesWriter.hash(entry.getGroup()));
        return;
      }
      boolean later =
          timed
              ? commit.timeMicros() > point.timeMicros()
              : entry.getTimeMillis() > point.timeMillis();
      if (later && !timed) {
        next = place(entry.getIndex(), entry.getTimeMillis());
        flush();
        arrived = true;
        return;
      }
      if (later && candidate == null) {
        flush();
        candidate = store.acquire();
        next = place(entry.getIndex(), commit.timeMicros() / 1000);
      }
      batch.add(commit);
      batchBytes += entry.getGroup().size();
      last = entry.getIndex();
      if (candidate != null || batch.size() == BATCH_MAX || batchBytes >= BATCH_BYTES_MAX) {
        flush();
      }
      if (candidate != null && store.state().revision() != candidate.state().revision()) {
        if (later) {
          next = place(entry.getIndex(), commit.timeMicros() / 1000);
          arrived = true;
        } else {
          close();
        }
      }
    }

    private static LogPosition place(long index, long timeMillis) {
      return LogPosition.newBuilder().setIndex(index).setTimeMillis(timeMillis).build();
    }

    /** Gives up the candidate. */
    @Override
    public void close() {
      if (candidate != null) {
        candidate.close();
        candidate = null;
      }
    }

    private void flush() {
      if (!batch.isEmpty()) {
        var _ = store.apply(batch);
        batch.clear();
        batchBytes = 0;
      }
      arrived |= store.state().revision() >= point.revision();
    }
  }

  /** Returns the contents of the store. They are valid until this is closed. */
  public BackupSource contents() {
    return new StoreSource(view, series.clusterId());
  }

  /** Returns a view of the store, which the caller must close first. */
  public PublishedView acquire() {
    return view.hold();
  }

  /** Returns the revision of the store. */
  public long revision() {
    return view.state().revision();
  }

  @Override
  public void close() {
    view.close();
    store.close();
  }
}
