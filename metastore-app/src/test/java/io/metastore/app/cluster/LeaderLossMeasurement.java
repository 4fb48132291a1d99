package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.TestThread;
import io.metastore.support.history.Action;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measurement of the time without accepted writes when the leader of three members ends, with
 * default settings. It lasts from the signal to the acknowledgement of a put that was sent to
 * another member after it. Started by {@code tests/benchmarks/leader-loss.sh}.
 */
final class LeaderLossMeasurement {
  private static final int TIMES = Integer.getInteger("metastore.it.times", 20);

  private static final long PACE_MILLIS = 20;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"rocksdb, KILL", "etcd, KILL", "rocksdb, STOP", "etcd, STOP"})
  void writesAreAcceptedAgain(String server, String signal) throws Exception {
    List<Long> millis = new ArrayList<>();
    List<Long> electedMillis = new ArrayList<>();
    try (ProcessCluster cluster =
        server.equals("etcd")
            ? ProcessCluster.startEtcd(folder)
            : ProcessCluster.start(folder, "--storage=" + server)) {
      for (int i = 0; i < TIMES; i++) {
        String leader = cluster.leader();
        List<String> others = new ArrayList<>(cluster.names());
        others.remove(leader);
        MemberClient writer = cluster.client(others.get(i % others.size()));
        String value = "v" + i;
        assertTrue(writer.run("k", new Action.Put(value)).isAcknowledged());
        long from = System.nanoTime();
        cluster.signal(leader, signal);
        CompletableFuture<Long> elected = elected(writer);
        long accepted = firstAcknowledged(writer, value);
        millis.add(TimeUnit.NANOSECONDS.toMillis(accepted - from));
        electedMillis.add(TimeUnit.NANOSECONDS.toMillis(elected.get() - from));
        if (signal.equals("STOP")) {
          cluster.signal(leader, "CONT");
        } else {
          var _ = cluster.process(leader).exitCode();
          cluster.launch(leader);
        }
        cluster.awaitServing();
      }
    }
    System.out.println(server + ", " + signal + ", leader known after: " + electedMillis);
    System.out.println(server + ", " + signal + ", put acknowledged after: " + millis);
    Collections.sort(millis);
    System.out.printf(
        "RESULT | %s | %s | %d | %d | %d | %d |%n",
        server, signal, TIMES, millis.getFirst(), millis.get(TIMES / 2), millis.getLast());
  }

  /** Returns the time at which a member knows a new leader. */
  private static CompletableFuture<Long> elected(MemberClient member) {
    long old = member.leadership().orElseThrow().leader();
    return CompletableFuture.supplyAsync(
        () -> {
          while (true) {
            Optional<MemberClient.Leadership> now = member.leadership();
            if (now.isPresent() && now.get().leader() != 0 && now.get().leader() != old) {
              return System.nanoTime();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PACE_MILLIS));
          }
        },
        TestThread::start);
  }

  /**
   * Sends a put every few milliseconds, without waiting for earlier ones, until one is
   * acknowledged.
   */
  private static long firstAcknowledged(MemberClient writer, String value) throws Exception {
    CompletableFuture<Long> accepted = new CompletableFuture<>();
    for (int i = 0; !accepted.isDone(); i++) {
      String next = value + "-" + i;
      var _ =
          TestThread.start(
              () -> {
                if (writer.run("k", new Action.Put(next)).isAcknowledged()) {
                  accepted.complete(System.nanoTime());
                }
              });
      TimeUnit.MILLISECONDS.sleep(PACE_MILLIS);
    }
    return accepted.get();
  }
}
