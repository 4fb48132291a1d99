package io.metastore.raft.simulation;

import io.metastore.raft.simulation.Reign.Entry;
import io.metastore.raft.simulation.Scheduler.Task;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three members, and what Raft promises them: one sequence of committed entries, and one leader for
 * each term. What Raft leaves open is decided by the seed: how long everything takes, and which
 * entries of a lost leader survive it.
 */
final class Cluster {
  static final int SIZE = 3;
  static final long ELECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Time after the last fault in which the members may still be busy with it. */
  private static final long SETTLING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long START_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
  private static final long ENTRIES_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(30);
  private static final long STOP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long STOP_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Invariants invariants;
  final Network network;
  final Identities identities = new Identities();
  final Replication replication;
  private final boolean checkpoints;
  private final Program program;
  private final SimulatedDisk[] disks = new SimulatedDisk[SIZE];
  private final @Nullable Member[] members = new Member[SIZE];
  private final boolean[] started = new boolean[SIZE];
  private final boolean[] left = new boolean[SIZE];
  private boolean changing;
  private Reign reign = new Reign(0, 0, 0, List.of());
  private boolean electing;
  private long disturbedAt;
  // Entries that were appended to the log, and the task that waits for some.
  private long entries;
  private @Nullable Task waiting;
  private int starts;

  /** Creates three members that start. They run only the tasks that the program needs. */
  Cluster(Scheduler scheduler, SplittableRandom random, Invariants invariants, Program program) {
    this.program = program;
    this.scheduler = scheduler;
    this.random = random;
    this.invariants = invariants;
    this.network = new Network(scheduler, random, members);
    this.replication = new Replication(scheduler, this);
    this.checkpoints = random.nextBoolean();
    for (int i = 0; i < SIZE; i++) {
      disks[i] = new SimulatedDisk(random);
      start(i);
    }
  }

  /** Elects the first leader, when all members run. */
  void begin() {
    awaitStart(() -> !Arrays.asList(members).contains(null));
    elect();
    awaitStart(this::isSettled);
    disturbedAt = scheduler.now() - 2 * SETTLING_NANOS;
  }

  private void awaitStart(BooleanSupplier condition) {
    long end = scheduler.now() + STOP_NANOS_MAX;
    while (!condition.getAsBoolean()) {
      if (scheduler.now() > end) {
        throw new Violation("members start", "not within 5 s");
      }
      scheduler.pause(START_NANOS);
    }
  }

  /** Waits until the log gets some more entries, and a little longer. */
  void awaitEntries(int count) {
    long end = entries + count;
    long deadline = scheduler.now() + ENTRIES_NANOS_MAX;
    while (entries < end && scheduler.now() < deadline) {
      waiting = scheduler.running();
      scheduler.park(deadline - scheduler.now());
    }
    scheduler.pause(random.nextInt(4 * network.delayNanosMax()));
  }

  /** Starts a member, if it does not run. */
  void start(int number) {
    if (started[number] || left[number]) {
      return;
    }
    started[number] = true;
    Machine machine =
        new Machine("member " + number + "." + starts++, random.nextLong(1L << 40) - (1L << 39));
    scheduler.fork(
        machine,
        "start",
        () -> {
          Member member =
              new Member(this, number, machine, invariants, program, checkpoints, random);
          members[number] = member;
          disturbed("member " + number + " runs");
          inform(number);
        });
  }

  /** Ends a member at once. Its store may lose what was not flushed. */
  void crash(int number) {
    Member member = members[number];
    if (member != null) {
      disturbed("member " + number + " crashes");
      member.machine.kill();
      members[number] = null;
      started[number] = false;
      disks[number].crash();
      reign.lost |= reign.leader == number;
      network.disconnect(number);
      expectElection();
    }
  }

  /** Stops a member in an orderly way, and waits for that. */
  void stop(int number) {
    Member member = members[number];
    if (member != null) {
      disturbed("member " + number + " stops");
      member.closing = true;
      Task caller = scheduler.running();
      boolean[] closed = new boolean[1];
      scheduler.fork(
          member.machine,
          "close",
          () -> {
            try {
              member.close();
            } catch (InterruptedException e) {
              scheduler.fail(e);
            }
            closed[0] = true;
            scheduler.wake(caller);
          });
      long end = scheduler.now() + STOP_NANOS_MAX;
      while (!closed[0] && !member.machine.dead && scheduler.now() < end) {
        scheduler.park(end - scheduler.now());
      }
      if (!closed[0] && !member.machine.dead) {
        throw new Violation("members stop", "member " + number + " still runs");
      }
      // Its last answers are on their way.
      scheduler.pause(STOP_NANOS);
      crash(number);
    }
  }

  /** Lets a member do nothing for some time. It does not notice. */
  void pause(int number, long nanos) {
    Member member = members[number];
    if (member != null) {
      disturbed("member " + number + " is paused");
      member.machine.pausedUntil = scheduler.now() + nanos;
      scheduler.after(nanos, () -> disturbed("member " + number + " continues"));
      expectElection();
    }
  }

  /** Cuts a member off from the others, but not from clients. */
  void isolate(int number) {
    disturbed("member " + number + " is isolated");
    network.isolate(number);
    // A leader may notice long after the others have elected another one.
    scheduler.after(
        ELECTION_NANOS + random.nextLong(10 * ELECTION_NANOS),
        () -> {
          if (network.isIsolated(number)) {
            reign.lost |= reign.leader == number;
            network.tell(
                number,
                member -> {
                  // A paused member may be connected again when it gets here.
                  if (network.isIsolated(number)) {
                    member.log.loseLeader();
                  }
                });
          }
        });
    expectElection();
  }

  /** Connects a member again. */
  void heal(int number) {
    disturbed("member " + number + " is connected");
    network.connect(number);
    for (int i = 0; i < SIZE; i++) {
      inform(i);
    }
    expectElection();
  }

  /** Ends all faults. */
  void heal() {
    for (int i = 0; i < SIZE; i++) {
      start(i);
      if (network.isIsolated(i)) {
        heal(i);
      }
    }
  }

  private void disturbed(String event) {
    disturbedAt = scheduler.now();
    scheduler.note(() -> event);
  }

  /** Returns true if there has been no fault for some time, and all members know the leader. */
  boolean isQuiet() {
    return scheduler.now() - disturbedAt > SETTLING_NANOS && !changing && isSettled();
  }

  long disturbedAt() {
    return disturbedAt;
  }

  private boolean isSettled() {
    for (int i = 0; i < SIZE; i++) {
      Member member = members[i];
      if (!isAble(i) || member == null || member.closing || !member.log.isSettledIn(reign)) {
        return false;
      }
    }
    return true;
  }

  @Nullable Member member(int number) {
    return members[number];
  }

  SimulatedDisk disk(int number) {
    return disks[number];
  }

  /** Elects a leader later, if there is none then. */
  private void expectElection() {
    if (!electing) {
      electing = true;
      scheduler.after(
          ELECTION_NANOS + random.nextLong(ELECTION_NANOS),
          () -> {
            electing = false;
            if (!isLed()) {
              elect();
            }
          });
    }
  }

  private boolean isLed() {
    return reign.term > 0 && !reign.lost && isAble(reign.leader);
  }

  /** Returns true if no later leader was elected, and this one has not given up. */
  boolean isPresent(Reign one) {
    return one == reign && !one.lost;
  }

  /** Returns true if a member runs and can be reached. */
  boolean isAble(int number) {
    Member member = members[number];
    return member != null
        && !network.isIsolated(number)
        && member.machine.pausedUntil <= scheduler.now();
  }

  private boolean canWin(int number) {
    return isAble(number)
        && replication.isEligible(reign, number)
        && replication.isMajority(reign, this::isAble);
  }

  /** Elects a leader, also if there is one. */
  void elect() {
    int[] able = IntStream.range(0, SIZE).filter(this::canWin).toArray();
    if (able.length == 0) {
      expectElection();
    } else {
      elect(able[random.nextInt(able.length)]);
    }
  }

  private void elect(int leader) {
    List<Entry> tail = List.copyOf(reign.uncommitted);
    reign =
        new Reign(
            reign.term + 1,
            leader,
            replication.committedIndex(),
            tail.subList(0, random.nextInt(tail.size() + 1)));
    disturbed("member " + leader + " is elected in term " + reign.term);
    informAll();
    replication.replicate(reign);
  }

  /** Elects a member at the request of a leader. Returns false if that is not possible. */
  boolean transfer(Reign from, int to) {
    boolean possible = isPresent(from) && canWin(to);
    if (possible) {
      elect(to);
    }
    return possible;
  }

  private void informAll() {
    IntStream.range(0, SIZE)
        .forEach(i -> scheduler.after(i == reign.leader ? 0 : network.delay(), () -> inform(i)));
  }

  /** Tells a member who leads and how far the log is committed, or that it was removed. */
  private void inform(int number) {
    Reign present = reign;
    if (present.term == 0 || present.lost || network.isCut(present.leader, number)) {
      return;
    }
    if (replication.reaches(present, number)) {
      network.tell(
          number,
          member -> {
            disturbed("member " + number + " knows the leader of term " + present.term);
            member.log.follow(present);
            member.log.committed(replication.committedIndex());
            network.abandon(number, present.leader);
          });
    } else if (replication.wasMember(identities.id(number))) {
      network.tell(number, Member::standInVain);
    }
  }

  /** Appends an entry to the log of a member that believes to lead. */
  CompletableFuture<Void> append(Reign by, Entry entry) {
    by.append(entry);
    entries++;
    if (waiting != null) {
      scheduler.wake(waiting);
    }
    replication.replicate(by);
    return entry.reply;
  }

  /** Called when a configuration is committed. */
  void reconfigured() {
    disturbed("the configuration has " + replication.configuration().size() + " members");
    informAll();
  }

  /** Called when the replacement of a member begins or ends. Requests may fail in between. */
  void setChanging(boolean begins) {
    changing = begins;
    disturbed("the replacement of a member " + (begins ? "begins" : "ends"));
  }

  /** Called when a member ends by itself, because it was removed. */
  void leave(int number) {
    if (Replication.has(replication.configuration(), identities.id(number))) {
      throw new Violation("a removed member stays while its vote counts", number + " has left");
    }
    left[number] = true;
    crash(number);
  }

  boolean hasLeft(int number) {
    return left[number];
  }

  /** Starts a new member in the place of one that has left. */
  void startEmpty(int number, long id) {
    identities.replace(number, id);
    disks[number] = new SimulatedDisk(random);
    left[number] = false;
    start(number);
  }
}
