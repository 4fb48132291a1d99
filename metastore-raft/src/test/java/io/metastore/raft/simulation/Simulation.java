package io.metastore.raft.simulation;

import io.metastore.core.member.MemberTable;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.mvcc.LeaseTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.raft.simulation.Scheduler.Task;
import io.metastore.raft.simulation.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Simulation of one program on one schedule for each seed. A program that breaks an invariant is
 * made smaller until no step can be left out. {@link SimulatedClasses} creates it.
 */
public final class Simulation implements LongFunction<String> {
  /** Schedules that each smaller program is tried with. */
  private static final int SCHEDULES_MAX = 300;

  /** Steps of the scheduler after which a program is small enough; less than a minute. */
  private static final long STEPS_MAX = 20_000_000;

  /** Events at the end of a run that a report shows. */
  private static final int TRACE_MAX = 60;

  private static final int[] SWITCH_INTERVALS = {4, 15, 60, 250, 1 << 30};
  private static final long FAULT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(700);

  /** Longest fault in a program with leases, which must be able to end during the fault. */
  private static final long LONG_FAULT_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  private static final long RECOVERY_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long LOOK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(60);

  /** Program that breaks an invariant, with the seed of its schedule. */
  private record Found(Program program, long schedule, Throwable failure) {
    String invariant() {
      return failure instanceof Violation violation
          ? violation.invariant()
          : failure.getClass().getName();
    }
  }

  /** Runs the program of a seed. Returns the smallest program that fails as it does, or nothing. */
  @Override
  public String apply(long seed) {
    Program program = Program.of(seed);
    Throwable failure = run(program, seed);
    steps = 0;
    return failure == null ? "" : describe(seed, shrink(new Found(program, seed, failure)));
  }

  private String describe(long seed, Found found) {
    List<String> trace = new ArrayList<>();
    var _ = run(found.program(), found.schedule(), trace);
    return "seed %d: %s%nsmallest program, with schedule %d:%n%s%nwhat happened:%n%s"
        .formatted(
            seed,
            found.failure(),
            found.schedule(),
            found.program(),
            String.join("\n", trace.subList(Math.max(0, trace.size() - TRACE_MAX), trace.size())));
  }

  private Found shrink(Found first) {
    Found smallest = withFewerSteps(first);
    for (int i = 0; i < smallest.program().steps().size(); i++) {
      Step step = smallest.program().steps().get(i);
      if (!step.atOnce().equals(step)) {
        Found simpler = withFailure(smallest, smallest.program().with(i, step.atOnce()));
        smallest = simpler == null ? smallest : simpler;
      }
    }
    return withFewerSteps(smallest);
  }

  private Found withFewerSteps(Found first) {
    Found smallest = first;
    for (int length = first.program().steps().size() / 2; length > 0; length /= 2) {
      int from = 0;
      while (from + length <= smallest.program().steps().size()) {
        Found smaller = withFailure(smallest, smallest.program().without(from, from + length));
        if (smaller == null) {
          from += length;
        } else {
          smallest = smaller;
        }
      }
    }
    return smallest;
  }

  /** Returns a program with a schedule on which it fails as another one did. */
  private @Nullable Found withFailure(Found before, Program program) {
    for (int i = 0; i < SCHEDULES_MAX && steps < STEPS_MAX; i++) {
      long schedule = before.schedule() + i;
      Throwable failure = run(program, schedule);
      if (failure != null) {
        Found found = new Found(program, schedule, failure);
        if (found.invariant().equals(before.invariant())) {
          return found;
        }
      }
    }
    return null;
  }

  /** Runs a program. Returns why it failed; null if all invariants hold. */
  private @Nullable Throwable run(Program program, long schedule) {
    return run(program, schedule, null);
  }

  private @Nullable Throwable run(Program program, long schedule, @Nullable List<String> trace) {
    while (true) {
      Simulation simulation = new Simulation(program, schedule, trace);
      Throwable failure = simulation.scheduler.run(() -> simulation.ended);
      steps += simulation.scheduler.steps();
      if (!simulation.scheduler.isCold()) {
        return failure;
      }
      if (trace != null) {
        trace.clear();
      }
    }
  }

  private final Program program;
  private final SplittableRandom random;
  private final Scheduler scheduler;
  private final Invariants invariants;
  private final Cluster cluster;
  private final Task judge;
  private int running;
  private boolean ended;
  // Steps of all runs since the last failure.
  private long steps;

  /** Creates the function from seeds to failures. */
  public Simulation() {
    this(new Program(List.of()), 0, null);
  }

  private Simulation(Program program, long schedule, @Nullable List<String> trace) {
    this.program = program;
    random = new SplittableRandom(schedule);
    int switchInterval = SWITCH_INTERVALS[random.nextInt(SWITCH_INTERVALS.length)];
    scheduler = new Scheduler(random, switchInterval, trace);
    invariants = new Invariants(scheduler);
    cluster = new Cluster(scheduler, random, invariants, program);
    judge = fork(new Machine("judge", 0), this::judge);
  }

  /** Part of the simulation that may wait. */
  @FunctionalInterface
  private interface Part {
    void run() throws InterruptedException;
  }

  private Task fork(Machine machine, Part part) {
    running++;
    return scheduler.fork(
        machine,
        "steps",
        () -> {
          try {
            part.run();
            running--;
            scheduler.wake(judge);
          } catch (InterruptedException e) {
            scheduler.fail(e);
          }
        });
  }

  private void judge() throws InterruptedException {
    cluster.begin();
    awaitQuiet();
    List<Integer> clients = program.steps().stream().map(Step::client).distinct().toList();
    for (int number : clients) {
      if (number == Step.NATURE) {
        fork(new Machine("nature", 0), this::causeFaults);
      } else if (number == Step.OPERATOR) {
        Operator operator = new Operator(new Machine("operator", 0), cluster, random);
        fork(operator.machine(), () -> operator.run(program.of(number)));
      } else {
        Client client = new Client("client " + number, cluster, invariants, random);
        fork(client.machine(), () -> client.run(program.of(number)));
      }
    }
    while (running > 1) {
      scheduler.park();
    }
    cluster.heal();
    awaitQuiet();
    Client last = new Client("last client", cluster, invariants, random);
    for (int key : program.steps().stream().map(Step::key).distinct().toList()) {
      last.get(random.nextInt(Cluster.SIZE), "k" + key);
    }
    await("leases end", () -> !program.has(Kind.LOCK) || hasNoLease());
    await(
        "the configuration follows the table", () -> !program.has(Kind.REPLACE) || isConfigured());
    await("members catch up", this::isEverythingApplied);
    await("watches catch up", invariants::areWatchesUpToDate);
    requireAcknowledged(Objects.requireNonNull(cluster.member(0)));
    List<SimulatedDisk> disks = new ArrayList<>();
    for (int i = 0; i < Cluster.SIZE; i++) {
      disks.add(cluster.disk(i));
    }
    invariants.end(disks);
    ended = true;
  }

  private void causeFaults() {
    for (Step step : program.of(Step.NATURE)) {
      scheduler.pause(step.pauseMillis() * 1_000_000L);
      cluster.awaitEntries(step.key());
      long length =
          random.nextLong(program.has(Kind.LOCK) ? LONG_FAULT_NANOS_MAX : FAULT_NANOS_MAX);
      int member = step.member();
      switch (step.kind()) {
        case CRASH -> {
          cluster.crash(member);
          scheduler.pause(length);
          cluster.start(member);
        }
        case STOP -> {
          cluster.stop(member);
          cluster.start(member);
        }
        case ISOLATE -> {
          cluster.isolate(member);
          scheduler.pause(length);
          cluster.heal(member);
        }
        case PAUSE -> cluster.pause(member, length);
        case ELECT -> cluster.elect();
        default -> throw new IllegalStateException(step.toString());
      }
    }
  }

  private void awaitQuiet() {
    await("members find a leader", cluster::isQuiet);
  }

  private void await(String invariant, BooleanSupplier condition) {
    long end = scheduler.now() + RECOVERY_NANOS_MAX;
    long look = LOOK_NANOS;
    while (!condition.getAsBoolean()) {
      if (scheduler.now() > end) {
        throw new Violation(invariant, "not within 20 s after the last fault");
      }
      scheduler.pause(look);
      look = Math.min(2 * look, LOOK_NANOS_MAX);
    }
  }

  private boolean hasNoLease() {
    Member member = cluster.member(0);
    if (member == null) {
      return false;
    }
    try (PublishedView view = member.views.acquire()) {
      boolean[] any = new boolean[1];
      LeaseTable.forEach(view.view(), lease -> any[0] = true);
      return !any[0];
    }
  }

  /** Returns true if all members have announced themselves, and have their roles in the log. */
  private boolean isConfigured() {
    try (PublishedView view = Objects.requireNonNull(cluster.member(0)).views.acquire()) {
      var table = MemberTable.list(view.view());
      var configuration = cluster.replication.configuration();
      return table.size() == configuration.size()
          && table.stream().allMatch(member -> member.getClientURLsCount() > 0)
          && MemberConfiguration.unmatched(table, configuration).findAny().isEmpty();
    }
  }

  private boolean isEverythingApplied() {
    for (int i = 0; i < Cluster.SIZE; i++) {
      Member member = cluster.member(i);
      if (member == null
          || member.views.state().appliedIndex() < cluster.replication.lastEffect()) {
        return false;
      }
    }
    return true;
  }

  /** Reads each acknowledged write at its revision. */
  private void requireAcknowledged(Member member) throws InterruptedException {
    for (KeyValue write : invariants.acknowledgedWrites()) {
      RangeRequest request =
          RangeRequest.newBuilder()
              .setKey(write.getKey())
              .setRevision(write.getModRevision())
              .setSerializable(true)
              .build();
      try {
        RangeResponse found = Hooks.get(member.store.range(request, Member.TIMEOUT));
        if (found.getKvsCount() == 0 || !found.getKvs(0).getValue().equals(write.getValue())) {
          throw new Violation(
              "acknowledged writes are durable",
              "%s at %d is lost".formatted(write.getKey().toStringUtf8(), write.getModRevision()));
        }
      } catch (ExecutionException e) {
        throw new IllegalStateException("an acknowledged write cannot be read", e);
      }
    }
  }
}
