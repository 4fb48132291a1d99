package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Election;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests of locks and elections that etcdctl and our client share. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class EtcdctlTest {
  private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
  private static final long SOON_SECONDS = 60;

  private static Metastore store;

  private final List<Process> started = new ArrayList<>();

  @BeforeAll
  static void open() {
    Installed.require(ETCDCTL, "etcd-client");
    store = Patient.openServer();
  }

  @AfterAll
  static void close() {
    if (store != null) {
      store.close();
    }
  }

  @AfterEach
  void endProcesses() {
    started.forEach(Process::destroyForcibly);
  }

  private Process etcdctl(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(ETCDCTL.toString()));
    command.add("--endpoints=" + store.endpoints().getFirst().getAuthority());
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    started.add(builder.start());
    return started.getLast();
  }

  private static String line(Process process) throws IOException {
    BufferedReader reader = process.inputReader(StandardCharsets.UTF_8);
    return String.valueOf(reader.readLine());
  }

  private static void end(Process process) throws InterruptedException {
    // Process.destroy also closes the pipes, and etcdctl would die of its next line, with its lock.
    process.toHandle().destroy();
    assertTrue(process.waitFor(SOON_SECONDS, TimeUnit.SECONDS));
  }

  /** Checks that a second contender enters the queue of a name, and then goes on waiting. */
  private static void assertWaits(String name, Future<?> contender) {
    Await.until(
        "two contend for " + name,
        () -> contender.isDone() || store.range(Range.of(Keys.prefix(name + "/"))).count() == 2);
    assertThrows(TimeoutException.class, () -> contender.get(1, TimeUnit.SECONDS));
  }

  private static <T> Future<T> inBackground(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  @Test
  void lockPassesBetweenEtcdctlAndOurClient() throws Exception {
    Process theirs = etcdctl("lock", "/shared/lock", "--ttl=60");
    String key = line(theirs);
    assertTrue(key.startsWith("/shared/lock/"), key);
    Future<Lock.Held> ours = inBackground(() -> store.lock("/shared/lock").acquire());
    assertWaits("/shared/lock", ours);
    end(theirs);
    Future<String> got;
    try (Lock.Held held = ours.get(SOON_SECONDS, TimeUnit.SECONDS)) {
      Process next = etcdctl("lock", "/shared/lock", "--ttl=60");
      got = inBackground(() -> line(next));
      assertWaits("/shared/lock", got);
      assertTrue(held.isHeld());
    }
    String theirKey = got.get(SOON_SECONDS, TimeUnit.SECONDS);
    assertTrue(theirKey.startsWith("/shared/lock/"), theirKey);
  }

  @Test
  void electionIsSharedWithEtcdctl() throws Exception {
    Process theirs = etcdctl("elect", "/shared/election", "from etcdctl");
    line(theirs);
    assertEquals("from etcdctl", line(theirs));
    Election election = store.election("/shared/election");
    assertEquals("from etcdctl", election.leader().map(KeyValue::valueText).orElseThrow());
    Future<Election.Leadership> ours = inBackground(() -> election.campaign("from us"));
    assertWaits("/shared/election", ours);
    end(theirs);
    try (Election.Leadership leadership = ours.get(SOON_SECONDS, TimeUnit.SECONDS)) {
      Process listening = etcdctl("elect", "--listen", "/shared/election");
      assertEquals(leadership.key().utf8(), line(listening));
      assertEquals("from us", line(listening));
      end(listening);
    }
  }
}
