package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.ClusterMember;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.MetastoreException;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades and rollbacks of servers with automatic membership, while a client writes to each. */
final class AutoClusterUpgradeIT {
  private static final int VOTERS = 3;

  private final List<String> addresses = new ArrayList<>();
  private final Queue<Path> emptyDisks = new ArrayDeque<>();
  private final List<Pod> pods = new ArrayList<>();
  private final AtomicInteger keys = new AtomicInteger();

  /** Revision of each acknowledged put, by its key. */
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  @TempDir private Path temp;

  @AfterEach
  void stop() {
    pods.forEach(Pod::close);
  }

  @Test
  @Tag("faults")
  void clusterRollsForwardAndBackByNewPodsAndInPlace() throws Exception {
    Path previous = Releases.require(Releases.PREVIOUS);
    makeDisks(3 * VOTERS);
    try {
      for (int i = 0; i < VOTERS; i++) {
        pods.add(new Pod(previous, emptyDisks.remove()));
      }
      check();
      // In this order, each release opens directories that the other release has made.
      restartInPlace(Command.home());
      surge(previous);
      surge(Command.home());
      restartInPlace(previous);
    } catch (Exception | AssertionError e) {
      for (Pod pod : pods) {
        System.out.println(pod.disk + ":\n" + pod.server.errors());
      }
      throw e;
    }
  }

  private void makeDisks(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      Path disk = Files.createDirectory(temp.resolve("pod" + i));
      emptyDisks.add(disk);
      addresses.add("127.0.0.1:" + ServerProcess.peerPort(disk));
    }
  }

  /** Replaces each pod. The old pod stops when its successor is ready. */
  private void surge(Path release) throws Exception {
    for (int i = 0; i < VOTERS; i++) {
      pods.add(new Pod(release, emptyDisks.remove()));
      pods.getLast().awaitWrites();
      pods.getFirst().terminate();
      pods.removeFirst().close();
      check();
    }
    System.out.println("new pods run " + release + " after " + acknowledged.size() + " puts");
  }

  /** Restarts each pod on its disk. The first pod is killed, so it returns as a voter. */
  private void restartInPlace(Path release) throws Exception {
    for (int i = 0; i < VOTERS; i++) {
      if (i > 0) {
        pods.getFirst().terminate();
      }
      Pod old = pods.removeFirst();
      old.close();
      pods.add(new Pod(release, old.disk));
      check();
    }
    System.out.println("the same pods run " + release + " after " + acknowledged.size() + " puts");
  }

  /** Waits until the running pods are the voters. Each must have all acknowledged writes. */
  private void check() throws Exception {
    for (Pod pod : pods) {
      pod.awaitWrites();
    }
    Set<String> running = pods.stream().map(pod -> pod.peerUrl).collect(Collectors.toSet());
    for (Pod pod : pods) {
      Await.until("the voters are " + running, () -> pod.voters().equals(running));
      Map<String, Long> lost = new HashMap<>(acknowledged);
      Range all = Range.of(Keys.prefix("key/"));
      for (KeyValue stored : Await.answer("a list", () -> pod.client.range(all)).entries()) {
        lost.remove(stored.keyText(), stored.modRevision());
      }
      assertEquals(Map.of(), lost, pod.disk + " lacks acknowledged writes");
    }
  }

  /** One run of a server, with a client that writes to it. */
  private final class Pod {
    private final Path disk;
    private final String peerUrl;
    private final ServerProcess server;
    private final Metastore client;
    private final Thread writer;
    private final AtomicInteger writes = new AtomicInteger();

    Pod(Path release, Path disk) throws IOException {
      this.disk = disk;
      peerUrl = "http://127.0.0.1:" + ServerProcess.peerPort(disk);
      List<String> all = new ArrayList<>();
      all.add("--auto-cluster=" + String.join(",", addresses));
      all.add("--initial-cluster-token=test");
      all.add("--initial-advertise-peer-urls=" + peerUrl);
      server =
          ServerProcess.launchRelease(release, disk, FreePorts.next(), all.toArray(String[]::new));
      client = Metastore.remote("http://" + server.endpoint()).connect();
      writer = TestThread.start(this::write);
    }

    private void write() {
      while (server.isAlive()) {
        String key = "key/" + keys.incrementAndGet();
        try {
          acknowledged.put(key, client.put(key, "value").revision());
          writes.incrementAndGet();
        } catch (MetastoreException notAcknowledged) {
          // The store may have this key or not.
        }
        BackgroundLoad.pause();
      }
    }

    void awaitWrites() throws Exception {
      server.awaitLine("ready to serve client requests");
      int goal = writes.get() + 3;
      Await.until(disk + " takes writes", () -> writes.get() >= goal || !writer.isAlive());
      assertTrue(writer.isAlive(), disk + " or its client has ended");
    }

    Set<String> voters() {
      List<ClusterMember> members = Await.answer("the members", client.admin()::members);
      return members.stream()
          .filter(member -> !member.learner())
          .map(member -> member.peerUrls().getFirst().toString())
          .collect(Collectors.toSet());
    }

    void terminate() throws InterruptedException {
      server.terminate();
      assertEquals(0, server.exitCode(), "exit code of " + disk);
    }

    void close() {
      server.close();
      client.close();
      Await.until("the writer ends", () -> !writer.isAlive());
    }
  }
}
