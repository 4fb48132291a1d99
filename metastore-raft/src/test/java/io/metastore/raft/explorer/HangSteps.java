package io.metastore.raft.explorer;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Chooses when a disk begins to hang: at a {@link Moment}, or in the middle of a step of the {@link
 * Director}, such as a restart, a repair, a transfer or a change of the members. Thread-safe.
 */
final class HangSteps {
  private static final String HANG = "hang";

  /** Disks that hang while a majority of five voters still works. */
  private static final int HUNG_MAX = 2;

  /** Longest time from the beginning of a step to the hang, unless the step says that it lasts. */
  private static final long STEP_MILLIS = 60;

  private final Stage stage;
  private final HangPlan plan;
  private final AtomicInteger steps = new AtomicInteger();
  private final AtomicInteger stepsSinceHang = new AtomicInteger();
  // Set while the last hang waits for the next configuration.
  private final AtomicReference<@Nullable Decision> awaitingChange = new AtomicReference<>();

  HangSteps(Stage stage) {
    this.stage = stage;
    this.plan = stage.plan.hangs();
  }

  /** Returns true if the steps must end, so that the checks meet what the hang has left. */
  boolean isOver() {
    return plan.inChange()
        ? steps.get() >= plan.firstStep()
        : !stage.disks.members().isEmpty() && stepsSinceHang.get() >= plan.furtherSteps();
  }

  /** Called before each step at a random time. */
  void count() {
    steps.incrementAndGet();
    if (!stage.disks.members().isEmpty()) {
      stepsSinceHang.incrementAndGet();
    }
  }

  void at(Moment moment, String member) {
    if (moment == Moment.CONFIGURATION) {
      Optional.ofNullable(awaitingChange.getAndSet(null)).ifPresent(this::begin);
    }
    consider(member + " " + moment, moment == Moment.CONFIGURATION ? 0.6 : 0.2, member, 1);
  }

  void during(Decision step) {
    String first = step.words().size() > 1 ? step.word(1).split(",", -1)[0] : "";
    String member = stage.logs.mayBeVoter(first) && first.startsWith("n") ? first : leader();
    boolean lasts = step.words().getLast().matches("\\d+");
    consider(step.verb(), 0.4, member, lasts ? 2 * step.millis() : STEP_MILLIS);
  }

  /** Lets the leader's disk hang, if none hangs yet. */
  void finish(Runnable changeMembers) throws InterruptedException {
    if (!plan.isOn() || !stage.disks.members().isEmpty()) {
      return;
    }
    Decision hang = stage.choices.at("last " + HANG, dice -> choose(dice, leader(), 1));
    if (!hang.equals(Decision.NONE) && plan.inChange()) {
      awaitingChange.set(hang);
      changeMembers.run();
      stage.sleep(10 * Plan.ELECTION.toMillis());
      hang = Objects.requireNonNullElse(awaitingChange.getAndSet(null), Decision.NONE);
    }
    hang(hang);
  }

  private String leader() {
    return stage.logs.latestLeader().orElse("n1");
  }

  private void consider(String point, double rate, String member, long delayMillisMax) {
    if (!plan.isOn() || plan.inChange() || steps.get() < plan.firstStep() || !hasRoom()) {
      return;
    }
    Decision hang =
        stage.choices.at(
            point + " " + HANG,
            dice ->
                dice.chance(rate)
                    ? choose(dice, dice.chance(0.5) ? member : leader(), delayMillisMax)
                    : Decision.NONE);
    if (!hang.equals(Decision.NONE)) {
      // Without a delay on this thread, so that the very next write hangs.
      if (hang.millis() == 0) {
        begin(hang);
      } else {
        stage.tasks.fork(() -> hang(hang));
      }
    }
  }

  private static Decision choose(Dice dice, String member, long delayMillisMax) {
    HungDisks.Part part = dice.oneOf(List.of(HungDisks.Part.values()));
    return Decision.of(HANG, member, part, dice.between(1, Math.max(1, delayMillisMax)) - 1);
  }

  private void hang(Decision hang) throws InterruptedException {
    if (!hang.equals(Decision.NONE)) {
      stage.links.delay(hang.millis());
      begin(hang);
    }
  }

  private void begin(Decision hang) {
    if (stage.choices.isOpen() && hasRoom()) {
      stage.disks.hang(hang.word(1), HungDisks.Part.valueOf(hang.word(2)));
      if (plan.slowOthers()) {
        stage.disks.slowOthers();
      }
    }
  }

  private boolean hasRoom() {
    return stage.disks.members().size() < (stage.logs.committedVoters().size() < 5 ? 1 : HUNG_MAX);
  }
}
