package io.metastore.raft.explorer;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Chooses the faults of replicas. They come beside the other {@link Steps}, at random times and at
 * the {@link Moment}s of all members.
 *
 * <p>Thread-safe. Only {@link #run} blocks.
 */
final class ReplicaSteps {
  /** The replica neither gets messages, nor syncs or applies anything. */
  private static final String FREEZE = "freeze";

  private static final List<Fault> FAULTS =
      List.of(
          Fault.ISOLATE,
          Fault.ISOLATE,
          Fault.DEPOSE,
          Fault.DEPOSE,
          Fault.DEPOSE,
          Fault.STRAND,
          Fault.STRAND,
          Fault.THROTTLE,
          Fault.BLOCK,
          Fault.SHAKE,
          Fault.STALL,
          Fault.LAG,
          Fault.CRASH,
          Fault.KILL,
          Fault.STOP,
          Fault.LOSE,
          Fault.LOSE,
          Fault.ROLL_BACK,
          Fault.DIVERGE,
          Fault.REMOVE,
          Fault.PROMOTE,
          Fault.TRANSFER);

  private final Stage stage;
  private final Cluster cluster;
  private final Operator operator;
  private final Consumer<Decision> director;
  // True if a moment has caused a fault since the last step.
  private final AtomicBoolean reacted = new AtomicBoolean();

  ReplicaSteps(Stage stage, Cluster cluster, Operator operator, Consumer<Decision> director) {
    this.stage = stage;
    this.cluster = cluster;
    this.operator = operator;
    this.director = director;
  }

  /** Takes steps until the faults end, and adds the replicas that do not run. */
  void run() throws InterruptedException {
    Dice pace = new Dice(stage.plan.seed(), "pace of replicas");
    while (stage.choices.isOpen() && !cluster.replicas().isEmpty()) {
      cluster.replicas().forEach(operator::addReplica);
      reacted.set(false);
      take(stage.choices.at("step of replicas", this::step));
      stage.sleep(pace.between(400, 2500));
    }
  }

  /** May cause a fault of a replica at the moment of any member. */
  void at(Moment moment, String member) {
    if (!cluster.replicas().isEmpty()) {
      take(
          stage.choices.at(
              "replicas at " + member + " " + moment,
              dice ->
                  dice.chance(stage.plan.momentRate() / 2) && !reacted.getAndSet(true)
                      ? step(dice)
                      : Decision.NONE));
    }
  }

  private Decision step(Dice dice) {
    String replica = dice.oneOf(cluster.replicas()).name();
    long millis = dice.between(100, 1200);
    if (dice.chance(0.1)) {
      return Decision.of(FREEZE, replica, millis);
    }
    Fault fault = dice.oneOf(FAULTS);
    return switch (fault) {
      case DEPOSE ->
          Decision.of(
              Fault.ISOLATE.verb(),
              stage.logs.latestLeader().orElse(replica) + "," + replica,
              millis + 3 * Plan.ELECTION.toMillis());
      case STRAND -> Steps.strand(dice, replica, millis);
      case REMOVE, PROMOTE, TRANSFER -> Decision.of(fault.verb(), replica);
      default -> Decision.of(fault.verb(), replica, millis / 2);
    };
  }

  private void take(Decision step) {
    if (step.equals(Decision.NONE)) {
      return;
    }
    stage.trace.count("faults of replicas");
    if (step.verb().equals(FREEZE)) {
      for (Fault part : List.of(Fault.ISOLATE, Fault.STALL, Fault.LAG)) {
        director.accept(Decision.of(part.verb(), step.word(1), step.millis()));
      }
    } else {
      director.accept(step);
    }
  }
}
