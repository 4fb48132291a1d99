package io.metastore.raft.divergence;

import io.metastore.api.storage.Keyspace;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.compact.StoreHash;
import io.metastore.core.digest.ChangeDigests;
import io.metastore.core.message.TableHash;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.Pace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Hashes of this member's leases, users, alarms and members. These tables have no history, so
 * members cannot hash them at an agreed revision. Instead each hash names the log indexes at which
 * the table had these contents. Two hashes must be equal if they have an index in common.
 *
 * <pre>
 *   log index      10        20        30     a user was added at 10, and another at 30
 *   this member    [---- a ----]
 *   second              [- b -----]           started at 15: one of the two is wrong
 *   third                              [c]    says nothing about them
 * </pre>
 *
 * <p>{@link #hashes} is thread-safe; the other methods belong to one task.
 */
public final class TableHashes {
  /** Time for reading the tables after which no pause is needed. */
  private static final Duration BRIEF = Duration.ofMillis(50);

  /** Pause after a longer time, as a multiple of the excess. Leases may have millions of keys. */
  private static final int PAUSE_FACTOR = 100;

  private final PublishedViews views;
  private final ChangeDigests digests;
  private final LongSupplier nanoTime;
  private final Pace pace = new Pace(PAUSE_FACTOR, Duration.ZERO);
  private volatile List<TableHash> hashes = List.of();
  private long dueNanos;

  // Tables that are known to differ without a majority. Each is reported once.
  private final Set<String> undecided = new HashSet<>();

  /** Creates an empty record. */
  public TableHashes(PublishedViews views, ChangeDigests digests, LongSupplier nanoTime) {
    this.views = views;
    this.digests = digests;
    this.nanoTime = nanoTime;
    this.dueNanos = nanoTime.getAsLong();
  }

  /** Reads the tables again, unless that has taken long a short time ago. */
  void refresh() {
    long began = nanoTime.getAsLong();
    if (began - dueNanos < 0) {
      return;
    }
    List<TableHash> made = new ArrayList<>();
    try (PublishedView view = views.acquire()) {
      long to = view.state().appliedIndex();
      for (Keyspace table : StoreHash.TABLES) {
        long from = digests.unchangedSince(table);
        if (from <= to) {
          made.add(
              TableHash.newBuilder()
                  .setKeyspace(table.name())
                  .setFromIndex(from)
                  .setToIndex(to)
                  .setHash(StoreHash.table(view, table))
                  .build());
        }
      }
    }
    hashes = List.copyOf(made);
    dueNanos = began + pace.pauseNanos(nanoTime.getAsLong() - began - BRIEF.toNanos());
  }

  /** Returns the newest hashes. */
  List<TableHash> hashes() {
    return hashes;
  }

  /** Forgets the hashes of a store that was replaced. */
  void forget() {
    hashes = List.of();
    undecided.clear();
  }

  /** Compares the newest hashes with those of the other voters. */
  Optional<Divergence> compare(Majority majority, List<TableHash> others) {
    for (TableHash own : hashes) {
      List<Integer> comparable =
          others.stream().filter(other -> overlap(own, other)).map(TableHash::getHash).toList();
      Optional<Boolean> wrongHere =
          majority.against(own.getHash(), comparable).map(Majority.Opposition::right);
      if (wrongHere.isPresent() && (wrongHere.get() || undecided.add(own.getKeyspace()))) {
        List<Keyspace> table = List.of(Keyspace.valueOf(own.getKeyspace()));
        return Optional.of(new Divergence("log-index=" + own.getToIndex(), table, wrongHere.get()));
      }
    }
    return Optional.empty();
  }

  private static boolean overlap(TableHash one, TableHash other) {
    return one.getKeyspace().equals(other.getKeyspace())
        && one.getFromIndex() <= other.getToIndex()
        && other.getFromIndex() <= one.getToIndex();
  }
}
