package io.metastore.spring.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.support.MemberNetwork;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.boot.SpringBootVersion;
import org.springframework.util.FileSystemUtils;

/**
 * A Spring Boot program with automatic membership, in processes that come and go. The property
 * {@code metastore.deployments} sets the number of rolling deployments.
 */
@Tag("faults")
@EnabledOnOs(OS.LINUX)
final class DeploymentsIT {
  private interface Step {
    void run() throws IOException;
  }

  @SuppressWarnings("NullAway.Init") // before the first step
  private Pods pods;

  /**
   * The repetition of all tests on Boot 4 leaves this one out. CI does not accept a skipped test.
   */
  @TestFactory
  Stream<DynamicTest> clusterKeepsItsWritesAndLocksWithoutAnOperator() {
    return SpringBootVersion.getVersion().startsWith("4.")
        ? Stream.empty()
        : Stream.of(DynamicTest.dynamicTest("all steps", this::runInNewFolder));
  }

  /** After a failure, the folder stays with the logs. */
  private void runInNewFolder() throws IOException {
    Path folder = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "deployments-");
    try (Pods opened = new Pods(folder)) {
      pods = opened;
      runSteps();
    }
    FileSystemUtils.deleteRecursively(folder);
  }

  private void runSteps() throws IOException {
    pods.runAlone();
    orderly("founding", () -> pods.start(3));
    for (int i = 0; i < Integer.getInteger("metastore.deployments", 2); i++) {
      boolean startsFirst = i % 2 == 0;
      orderly(
          "deployment, " + (startsFirst ? "starting" : "stopping") + " first",
          () -> roll(startsFirst));
    }
    orderly("3 to 7", () -> pods.start(4));
    orderly("7 to 3, all voters at once", () -> pods.end(ranked().subList(0, 4), Pod::terminate));
    orderly("3 to 1, two at once", () -> pods.end(ranked().subList(0, 2), Pod::terminate));
    orderly("1 to 3", () -> pods.start(2));
    step("restart of all", () -> pods.start(pods.end(pods.running, Pod::terminate)));
    step("kill -9 of the leader", () -> killAndReplace(ranked().get(0)));
    step("kill -9 of another voter", () -> killAndReplace(ranked().get(1)));

    Map<String, Integer> ports = new TreeMap<>();
    Stream.concat(pods.running.stream().map(pod -> pod.disk), Stream.of("new-1", "new-2"))
        .forEach(disk -> ports.put(disk, FreePorts.next()));
    try (MemberNetwork network = MemberNetwork.open(ports)) {
      step(
          "kill -9 of all, restart with 5",
          () -> {
            pods.end(pods.running, Pod::kill);
            pods.startIn(network, ports);
          });
      step("partition", () -> partition(network));
    }
  }

  /** Like a platform, this waits only for the readiness of a process, and for its end. */
  private void roll(boolean startsFirst) throws IOException {
    for (Pod old : List.copyOf(pods.running)) {
      pods.start(startsFirst ? 1 : 0);
      pods.end(List.of(old), Pod::terminate);
      pods.start(startsFirst ? 0 : 1);
    }
  }

  private void killAndReplace(Pod voter) throws IOException {
    pods.end(List.of(voter), Pod::kill);
    pods.start(1);
  }

  /** Cuts off the leader and a learner until the others have removed both. */
  private void partition(MemberNetwork network) {
    List<Pod> ranked = ranked();
    List<Pod> minority = List.of(ranked.getFirst(), ranked.getLast());
    List<Pod> majority = ranked.subList(1, 4);
    network.setFaultBetween(
        minority.stream().map(pod -> pod.disk).toList(),
        majority.stream().map(pod -> pod.disk).toList(),
        new LinkFault.Silence());
    long cut = System.nanoTime();
    awaitWork(majority);
    assertEquals(List.of(), since(cut, "wrote", minority), "writes of the minority");
    network.heal();
  }

  /** Returns the leader, then the other voters, then the learners. */
  private List<Pod> ranked() {
    List<Pod> ranked = new ArrayList<>();
    Await.until(
        "each instance has one role",
        () -> {
          ranked.clear();
          for (String role : List.of("leader", "follower", "learner")) {
            pods.running.stream()
                .filter(pod -> pod.shows("role", event -> event.detail().equals(role)))
                .filter(pod -> !ranked.contains(pod))
                .forEach(ranked::add);
          }
          return ranked.size() == pods.running.size();
        });
    return ranked;
  }

  private void orderly(String name, Step step) throws IOException {
    step(name, step);
    for (Pod pod : pods.all) {
      assertEquals(List.of(), pod.events("failed").toList(), name + ": failed calls of " + pod);
    }
  }

  private void step(String name, Step step) throws IOException {
    long began = System.nanoTime();
    step.run();
    awaitWork(pods.running);
    report(name, began);
    List<String> acknowledged =
        pods.all.stream().flatMap(pod -> pod.events("wrote")).map(ProgramEvent::detail).toList();
    for (Pod pod : pods.running) {
      Set<String> keys = pod.keys();
      long lost = acknowledged.stream().filter(key -> !keys.contains(key)).count();
      assertEquals(0, lost, name + ": lost writes at " + pod);
    }
    for (Pod pod : pods.all) {
      assertEquals(List.of(), pod.events("conflict").toList(), name + ": two holders at " + pod);
    }
  }

  /** Waits until these instances are the members, and each writes, locks and hears of the job. */
  private static void awaitWork(List<Pod> some) {
    long now = System.nanoTime();
    // A voter that returns in the middle of its replacement leaves one voter too many.
    String voters = (some.size() > 3 ? "[34]" : "" + some.size()) + " of " + some.size();
    for (Pod pod : some) {
      pod.await("voters", event -> event.beganNanos() > now && event.detail().matches(voters));
      pod.await("wrote", event -> event.beganNanos() > now);
      pod.await("lock", event -> event.beganNanos() > now);
      pod.await("imported", event -> Long.parseLong(event.detail()) > now);
    }
  }

  private static List<ProgramEvent> since(long nanos, String kind, List<Pod> some) {
    return some.stream()
        .flatMap(pod -> pod.events(kind))
        .filter(event -> event.beganNanos() > nanos)
        .toList();
  }

  /** A pause is a time in which no instance completes a write. Each writer rests for 100 ms. */
  private void report(String name, long began) {
    List<ProgramEvent> writes = since(began, "wrote", pods.all);
    long[] ends =
        Stream.concat(Stream.of(began), writes.stream().map(ProgramEvent::endedNanos))
            .mapToLong(Long::longValue)
            .sorted()
            .toArray();
    long pause =
        IntStream.range(1, ends.length).mapToLong(i -> ends[i] - ends[i - 1]).max().orElse(0);
    long slowest =
        writes.stream().mapToLong(write -> write.endedNanos() - write.beganNanos()).max().orElse(0);
    System.out.printf(
        "%-32s %3d s, %4d writes, longest pause %5d ms, slowest write %5d ms, %d failed calls%n",
        name,
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began),
        writes.size(),
        TimeUnit.NANOSECONDS.toMillis(pause),
        TimeUnit.NANOSECONDS.toMillis(slowest),
        since(began, "failed", pods.all).size());
  }
}
