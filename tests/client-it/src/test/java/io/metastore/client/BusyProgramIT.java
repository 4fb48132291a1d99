package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.testkit.Await;
import io.metastore.testkit.ShortJvm;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Test of a program whose only carrier thread is taken for good. */
@Timeout(300)
final class BusyProgramIT {
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration BUSY = Duration.ofSeconds(30);

  @Test
  void clientsAndEmbeddedMembersKeepWorking(@TempDir Path folder) throws Exception {
    Path output = folder.resolve("output");
    try (Metastore server = Patient.openServer()) {
      List<String> command =
          ShortJvm.command(
              "-XX:ActiveProcessorCount=1",
              "-Djdk.virtualThreadScheduler.parallelism=1",
              "-Djdk.virtualThreadScheduler.maxPoolSize=1",
              "-cp",
              System.getProperty("java.class.path"),
              Program.class.getName(),
              server.endpoints().getFirst().toString());
      Process program =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        assertEquals(0, program.waitFor(), Files.readString(output));
      } finally {
        program.destroyForcibly();
      }
    }
  }

  /** Starts, uses and closes a client and an embedded cluster, with a lock at each store. */
  static final class Program {
    private static final CountDownLatch TAKEN = new CountDownLatch(1);

    private Program() {}

    public static void main(String[] arguments) throws Exception {
      Thread.currentThread()
          .setUncaughtExceptionHandler(
              (thread, failure) -> {
                failure.printStackTrace();
                Runtime.getRuntime().halt(1);
              });
      var _ = Thread.ofVirtual().start(Job::new);
      TAKEN.await();
      long began = System.nanoTime();
      Metastore remote = Patient.to(arguments[0]).connect();
      Map<String, URI> peers = Map.of("a", peerUrl(), "b", peerUrl());
      List<Metastore> stores = List.of(remote, open("a", peers), open("b", peers));
      stores.forEach(store -> Await.answer("a put", () -> store.put("/ready", "")));
      PrefixCache cache = remote.cache("/c/");
      List<Lock.Held> locks =
          Stream.of(0, 1, 2)
              .map(i -> stores.get(i).lock("/lock" + i).withTtl(TTL).acquire())
              .toList();
      CountDownLatch told = new CountDownLatch(locks.size());
      locks.forEach(lock -> lock.onLost(told::countDown));

      PrefixCache embedded = Await.answer("a cache", () -> stores.getLast().cache("/e"));
      do {
        String value = Long.toString(System.nanoTime());
        Await.answer("a put", () -> stores.get(1).put("/e" + value, ""));
        assertTrue(Await.answer("a get", () -> stores.getLast().get("/e" + value)).isPresent());
        Await.until("the embedded watch", () -> embedded.get("/e" + value).isPresent());
        assertFalse(locks.getLast().awaitLost(TTL), "the lock is lost");
      } while (System.nanoTime() - began < BUSY.toNanos());
      assertEquals(List.of(true, true, true), locks.stream().map(Lock.Held::isHeld).toList());
      remote.put("/c/a", "1");
      Await.until("the cache follows", () -> cache.get("/c/a").isPresent());
      remote.delete(locks.getFirst().key());

      for (long lease : Await.answer("the leases", stores.getLast()::leases)) {
        Await.answer("a revocation", () -> stores.getLast().revokeLease(lease));
      }
      assertTrue(told.await(1, TimeUnit.MINUTES), told::toString);
      stores.forEach(Metastore::close);
      Runtime.getRuntime().halt(0);
    }

    private static URI peerUrl() {
      return URI.create("http://127.0.0.1:" + FreePorts.next());
    }

    private static Metastore open(String name, Map<String, URI> peers) {
      return Patient.inMemory().asMember(name, peers, "test").open();
    }
  }

  /** A thread that waits in the initialiser of a class keeps its carrier, without using a CPU. */
  private static final class Job {
    static {
      Program.TAKEN.countDown();
      new Semaphore(0).acquireUninterruptibly();
    }
  }
}
