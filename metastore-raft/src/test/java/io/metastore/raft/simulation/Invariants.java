package io.metastore.raft.simulation;

import com.google.protobuf.ByteString;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.mvcc.Change;
import io.metastore.core.mvcc.LeaseChange;
import io.metastore.core.mvcc.StoreState;
import io.metastore.support.history.Action;
import io.metastore.support.history.HistoryRecorder;
import io.metastore.support.history.LinearizabilityChecker;
import io.metastore.support.history.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Conditions that must hold in every run, whatever the schedule and the faults are:
 *
 * <ul>
 *   <li>acknowledged writes are durable;
 *   <li>every write is applied once;
 *   <li>reads are linearizable;
 *   <li>no lease ends early;
 *   <li>a lock has one holder;
 *   <li>watches miss nothing;
 *   <li>views are monotone;
 *   <li>all members are equal at the end;
 *   <li>changes of members end, are durable, and concern one member at a time;
 *   <li>a removed member stays while its vote counts;
 *   <li>nothing waits without a reason: without a fault, every request succeeds soon.
 * </ul>
 */
final class Invariants {
  /**
   * Time in which every request is answered if there is no fault. The renewal of a lease that has
   * ended waits for the expirer, which looks twice a second.
   */
  private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** Length to which a message shortens a value. */
  private static final int BRIEF = 10;

  private record Acknowledged(String key, String value, long revision) {}

  /** Lease of a lock, with the time until which its client may rely on it. */
  private static final class Lease {
    long promisedUntil;
    long revokedAt = Long.MAX_VALUE;
    long takenAt = Long.MAX_VALUE;
    long givenUpAt = Long.MAX_VALUE;

    long heldUntil() {
      return Math.min(promisedUntil, givenUpAt);
    }
  }

  private final Scheduler scheduler;
  private final HistoryRecorder history;
  // The revision at which each value was written.
  private final Map<String, Long> applied = new HashMap<>();
  private final Map<String, Acknowledged> acknowledged = new LinkedHashMap<>();
  private final Map<Machine, StoreState> published = new HashMap<>();
  private final Map<Long, Lease> leases = new LinkedHashMap<>();
  // The events of each revision.
  private final NavigableMap<Long, List<String>> events = new TreeMap<>();
  private final List<Watching> watches = new ArrayList<>();
  private long acknowledgedRevision;

  Invariants(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.history = new HistoryRecorder(scheduler::now);
  }

  private void require(String invariant, boolean holds, Supplier<String> otherwise) {
    if (!holds) {
      Violation violation = new Violation(invariant, otherwise.get());
      // At once, because the product may catch the exception.
      scheduler.fail(violation);
      throw violation;
    }
  }

  HistoryRecorder.Running begin(String client, String key, Action action) {
    return history.begin(client, key, action);
  }

  void atLeast(String invariant, long floor, long revision) {
    require(
        invariant, revision >= floor, () -> "revision " + revision + " was read after " + floor);
  }

  void answered(String client, long started, boolean quiet) {
    long took = scheduler.now() - started;
    require(
        "nothing waits without a reason",
        !quiet || took < ANSWER_NANOS_MAX,
        () ->
            client + " waited for " + TimeUnit.NANOSECONDS.toMillis(took) + " ms without a fault");
  }

  /** Called when a client has the answer to a write of a value that no other write has. */
  void acknowledged(String key, String value, long revision) {
    acknowledged.put(value, new Acknowledged(key, value, revision));
    acknowledgedRevision = Math.max(acknowledgedRevision, revision);
    require(
        "acknowledged writes are durable",
        applied.getOrDefault(value, -1L) == revision,
        () ->
            brief(value)
                + " was acknowledged at "
                + revision
                + " and applied at "
                + applied.get(value));
  }

  private static String brief(String value) {
    return value.substring(0, Math.min(value.length(), BRIEF));
  }

  long acknowledgedRevision() {
    return acknowledgedRevision;
  }

  /** Called for each publication of a member. */
  void published(Machine machine, StoreState state, List<Change> changes) {
    StoreState before = published.put(machine, state);
    require(
        "views are monotone",
        before == null
            || (before.revision() <= state.revision()
                && before.appliedIndex() <= state.appliedIndex()),
        () -> state + " was published after " + before);
    long recorded = events.isEmpty() ? 0 : events.lastKey();
    for (Change change : changes) {
      Event event = change.message(false);
      if (change.revision().main() > recorded) {
        events
            .computeIfAbsent(change.revision().main(), _ -> new ArrayList<>())
            .add(Watching.text(event));
      }
      KeyValue written = event.getKv();
      if (event.getType() == Event.EventType.PUT && !written.getValue().isEmpty()) {
        String value = written.getValue().toStringUtf8();
        Long first = applied.putIfAbsent(value, written.getModRevision());
        require(
            "every write is applied once",
            first == null || first == written.getModRevision(),
            () ->
                brief(value) + " was applied at " + first + " and at " + written.getModRevision());
      }
    }
  }

  void watched(Watching watch) {
    watches.add(watch);
  }

  private List<String> expected(Watching watch) {
    return events.tailMap(watch.from).values().stream().flatMap(List::stream).toList();
  }

  /** Returns true if all watches that have not ended have received as many events as there are. */
  boolean areWatchesUpToDate() {
    return watches.stream()
        .allMatch(watch -> watch.isEnded() || watch.events().size() >= expected(watch).size());
  }

  private void requireAllEvents(Watching watch) {
    List<String> expected = expected(watch);
    int count = Math.min(expected.size(), watch.events().size());
    require(
        "watches miss nothing",
        watch.events().equals(watch.isEnded() ? expected.subList(0, count) : expected),
        () -> "from " + watch.from + " on, " + watch.events() + " came for " + expected);
  }

  /** Called when a member applies changes of leases. The first member counts. */
  void leasesChanged(List<LeaseChange> changes) {
    for (LeaseChange change : changes) {
      if (change instanceof LeaseChange.Revoked revoked) {
        Lease lease = lease(revoked.id());
        lease.revokedAt = Math.min(lease.revokedAt, scheduler.now());
        requireNotEarly(revoked.id(), lease);
      }
    }
  }

  private Lease lease(long id) {
    return leases.computeIfAbsent(id, _ -> new Lease());
  }

  private void requireNotEarly(long id, Lease lease) {
    require(
        "no lease ends early",
        lease.revokedAt >= lease.heldUntil(),
        () -> "lease " + id + " ended " + (lease.heldUntil() - lease.revokedAt) + " ns too early");
  }

  /** Called when a client has the answer that a lease lives until some time. */
  void leasePromised(long id, long until) {
    Lease lease = lease(id);
    lease.promisedUntil = Math.max(lease.promisedUntil, until);
    requireNotEarly(id, lease);
  }

  void lockTaken(long id) {
    lease(id).takenAt = scheduler.now();
  }

  /** Called when a client gives up its lock, before it tells the store. */
  void lockGivenUp(long id) {
    lease(id).givenUpAt = scheduler.now();
  }

  /** Checks the whole run, after all clients have ended and all members are equal. */
  void end(Iterable<SimulatedDisk> disks) {
    SimulatedDisk first = disks.iterator().next();
    for (SimulatedDisk disk : disks) {
      require(
          "all members are equal",
          first.difference(disk).isEmpty(),
          () -> "they differ in " + first.difference(disk));
    }
    watches.forEach(this::requireAllEvents);
    Verdict verdict = LinearizabilityChecker.check(history.operations());
    require("reads are linearizable", !(verdict instanceof Verdict.Violation), verdict::toString);
    List<Lease> holders =
        leases.values().stream().filter(lease -> lease.takenAt < lease.heldUntil()).toList();
    for (Lease one : holders) {
      for (Lease other : holders) {
        require(
            "a lock has one holder",
            one == other || one.takenAt >= other.heldUntil() || other.takenAt >= one.heldUntil(),
            () -> "two clients held it at " + Math.max(one.takenAt, other.takenAt));
      }
    }
  }

  /** Returns the writes that clients know to be done: key, value and revision of each. */
  List<KeyValue> acknowledgedWrites() {
    return acknowledged.values().stream()
        .map(
            write ->
                KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8(write.key()))
                    .setValue(ByteString.copyFromUtf8(write.value()))
                    .setModRevision(write.revision())
                    .build())
        .toList();
  }
}
