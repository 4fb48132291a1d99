package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The pods of an {@link Orchestrator}, with their DNS and their clock. Times are in ticks. */
final class ModelSite {
  static final int SECOND = 2;
  static final Duration TICK = Duration.ofSeconds(1).dividedBy(SECOND);

  final Random random;
  final AutoCluster settings;
  final List<ModelPod> pods = new ArrayList<>();
  final List<ModelCluster> clusters = new ArrayList<>();
  // Addresses of deleted pods, and until when DNS has them.
  final Map<String, Long> stale = new TreeMap<>();
  // The recovery code in the settings, which a pod reads at its start.
  String code = "";
  long now;
  final int votersMin;
  // Null if the pods have no automatic restore.
  @Nullable ModelArchive archive;
  // True if each new cluster must have all acknowledged writes.
  boolean losesNothing;
  long acknowledged;
  // True if the pods that are cut off have lost the archive too.
  boolean cutsArchive;
  // What may happen during a call to the archive or the log.
  boolean hasDelays;
  boolean losesAnswers;
  boolean crashesBetweenSteps;
  // Runs in each tick, also during such a call.
  Runnable weather = () -> {};
  // Gets each pod that has just created the epoch of a restored cluster.
  Consumer<ModelPod> onClaim = pod -> {};
  // Id of the latest cluster that has taken a write.
  long writer;
  private int delays;
  private final long seed;
  private final List<String> events = new ArrayList<>();
  private long ids;

  ModelSite(long seed, boolean mayShrink) {
    this.seed = seed;
    random = new Random(seed);
    int voters = any(List.of(3, 3, 5));
    votersMin = mayShrink ? 1 : voters;
    AutoCluster plain = AutoCluster.of("test", List.of("peers:1")).withVoters(voters);
    // Three voters must stay three without a setting.
    settings = votersMin == 3 && seed % 2 == 0 ? plain : plain.withMinVoters(votersMin);
  }

  long nextId() {
    return ++ids;
  }

  <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Returns a random time within the next seconds. */
  long within(int seconds) {
    return now + 1 + random.nextInt(seconds * SECOND);
  }

  List<ModelPod> pods(Predicate<ModelPod> which) {
    return pods.stream().filter(which).toList();
  }

  ModelCluster cluster(long id) {
    return clusters.stream().filter(cluster -> cluster.id == id).findFirst().orElseThrow();
  }

  List<ModelCluster> led() {
    return clusters.stream().filter(cluster -> cluster.leader != null).toList();
  }

  boolean allAreReady() {
    return !pods.isEmpty() && pods.stream().allMatch(pod -> pod.ready && pod.hasLeader());
  }

  /** Lets time pass. Returns false if the condition is still not met then. */
  boolean await(int seconds, BooleanSupplier condition) {
    long end = now + (long) seconds * SECOND;
    while (now < end && !condition.getAsBoolean()) {
      now++;
      stale.values().removeIf(until -> until < now);
      Collections.shuffle(pods, random);
      weather.run();
      List.copyOf(pods).forEach(ModelPod::tick);
      clusters.forEach(ModelCluster::tick);
      require(archive != null || led().size() <= 1, "two clusters take writes");
    }
    return condition.getAsBoolean();
  }

  void pass(int seconds) {
    await(seconds, () -> false);
  }

  /** Now and then, lets all others go on while the caller waits. */
  void delay() {
    if (hasDelays && delays < 3 && random.nextInt(6) == 0) {
      delays++;
      pass(1 + random.nextInt(any(List.of(1, 1, 4))));
      delays--;
    }
  }

  void mayLoseAnswer() throws IOException {
    if (losesAnswers && random.nextInt(8) == 0) {
      throw new IOException("the answer is lost");
    }
  }

  Survey survey(ModelPod asker, InstanceState question) {
    Survey found = new Survey(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(stale.keySet()));
    for (ModelPod pod :
        pods(one -> !one.equals(asker) && one.listedFrom <= now && one.cutOff == asker.cutOff)) {
      pod.answer(question)
          .ifPresentOrElse(
              answer -> found.answers().put(pod.address, answer),
              () -> found.missing().add(pod.address));
      if (pod.isPaused()) {
        found.unclear().put(pod.address, "timed out");
      }
    }
    return found;
  }

  void log(String event) {
    events.add(now / SECOND + " s: " + event);
  }

  void require(boolean rule, String violation) {
    if (!rule) {
      List<String> last = events.subList(Math.max(0, events.size() - 60), events.size());
      throw new AssertionError(
          "violated: %s, in schedule %d%n%s%n%s"
              .formatted(violation, seed, String.join("\n", last), pods));
    }
  }
}
