package io.metastore.raft.explorer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** What all parts of one schedule share. Thread-safe. */
final class Stage {
  static final String TOO_SLOW = "schedules without their last checks on a slow machine";

  /** Reason why a cluster without faults does not work, and the invariant that this violates. */
  record Obstacle(Invariant rule, String evidence) {
    static Obstacle of(String evidence) {
      return new Obstacle(Invariant.CATCH_UP, evidence);
    }
  }

  final Plan plan;

  /** Factor for all times in timeouts and decisions; more than 1 on a slow machine. */
  final int tempo;

  final Trace trace = new Trace();
  final Choices choices;
  final LogInvariants logs = new LogInvariants(trace);
  final ReplicaInvariants replicas = new ReplicaInvariants(trace, logs);
  final ElectionInvariants elections;
  final InstanceInvariants instances;
  final Links links;
  final HungDisks disks = new HungDisks(this);
  final Slowness slowness = new Slowness();
  final Tasks tasks = new Tasks();

  /** Number of requests of an {@link Operator} that have no answer yet. */
  final AtomicInteger requests = new AtomicInteger();

  private final Map<String, String> names = new ConcurrentHashMap<>();
  private volatile boolean cancelled;
  private volatile Moment.Listener listener = (moment, member) -> {};

  Stage(Plan plan, int tempo, Optional<List<String>> replayed) {
    this.tempo = tempo;
    this.links = new Links(tempo);
    this.plan = plan;
    this.instances = new InstanceInvariants(trace, plan.instances());
    this.choices = new Choices(plan.seed(), replayed, trace);
    // The founders elect their first leader before a log has a configuration.
    this.elections =
        new ElectionInvariants(
            trace,
            members ->
                !plan.preVote()
                    || 2 * members.size() > plan.founders()
                    || logs.isAnyQuorum(members));
  }

  /** Notes the name of the member with an address, or with an id of Ratis. */
  void introduce(String alias, String name) {
    names.put(alias, name);
  }

  /** Returns the name of the member with an address or id; the argument if there is none. */
  String name(String alias) {
    return names.getOrDefault(alias, alias);
  }

  Duration scaled(Duration time) {
    return time.multipliedBy(tempo);
  }

  void sleep(long millis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(millis * tempo);
  }

  /** May delay one of several things that would otherwise always happen together. */
  void hesitate(String point, long millisMax) throws InterruptedException {
    Decision delay =
        choices.at(
            point,
            dice ->
                dice.chance(0.5)
                    ? Decision.of(Fates.DELAY, dice.between(millisMax / 4, millisMax))
                    : Decision.NONE);
    if (!delay.equals(Decision.NONE)) {
      links.delay(delay.millis());
    }
  }

  /** Ends the schedule early, without its last checks. */
  void cancel() {
    cancelled = true;
  }

  /** Returns true if there is no reason to go on with the schedule. */
  boolean isOver() {
    return cancelled || trace.isViolated();
  }

  /**
   * Waits for something that a cluster without faults must do. If it does not happen, that is a
   * violation, unless the machine was too slow for the timeouts of this schedule.
   *
   * @param obstacle returns the reason for the report
   * @return false if it has not happened, or the schedule is over
   */
  boolean expect(Callable<Boolean> condition, Supplier<Obstacle> obstacle) throws Exception {
    slowness.reset();
    if (tasks.await(() -> isOver() || condition.call())) {
      return !isOver();
    }
    blame(obstacle.get());
    return false;
  }

  /** Reports a violation, unless the machine has been too slow since the reset of the slowness. */
  void blame(Obstacle found) {
    if (slowness.factor() <= tempo) {
      trace.violation(found.rule(), found.evidence());
    } else {
      trace.event("too slow by a factor of " + slowness.factor() + ": " + found.evidence());
      trace.count(TOO_SLOW);
    }
  }

  void listen(Moment.Listener value) {
    listener = value;
  }

  void moment(Moment moment, String member) {
    listener.at(moment, member);
  }
}
