package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.TestThread;
import io.metastore.testkit.history.Action;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measurement of the time without accepted writes when the leader of three members ends, with
 * default settings. It lasts from the signal to the acknowledgement of a put that was sent to
 * another member after it. A leader that stops in order accepts some more writes, so then the
 * slowest put counts. Started by {@code bench/leader-loss.sh}.
 */
final class LeaderLossMeasurement {
  private static final int TIMES = Integer.getInteger("metastore.it.times", 20);

  private static final long PACE_MILLIS = 10;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "rocksdb, KILL",
    "etcd, KILL",
    "rocksdb, STOP",
    "etcd, STOP",
    "rocksdb, TERM",
    "etcd, TERM"
  })
  void writesAreAcceptedAgain(String server, String signal) throws Exception {
    List<Long> millis = new ArrayList<>();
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
        long nanos =
            signal.equals("TERM")
                ? slowest(writer, value)
                : firstAcknowledged(writer, value) - from;
        millis.add(TimeUnit.NANOSECONDS.toMillis(nanos));
        if (signal.equals("STOP")) {
          cluster.signal(leader, "CONT");
        } else {
          int unused = cluster.process(leader).exitCode();
          cluster.launch(leader);
        }
        cluster.awaitServing();
      }
    }
    System.out.println(server + ", " + signal + ", put acknowledged after: " + millis);
    Collections.sort(millis);
    System.out.printf(
        "RESULT | %s | %s | %d | %d | %d | %d |%n",
        server, signal, TIMES, millis.getFirst(), millis.get(TIMES / 2), millis.getLast());
  }

  /**
   * Sends puts for a second. Returns the longest time from the start of one to the acknowledgement
   * of that or a later one, because etcd drops puts during a transfer.
   */
  private static long slowest(MemberClient writer, String value) throws Exception {
    List<Long> starts = new ArrayList<>();
    List<CompletableFuture<Long>> ends = new ArrayList<>();
    for (int i = 0; i < 1000 / PACE_MILLIS; i++) {
      Action put = new Action.Put(value + "-" + i);
      starts.add(System.nanoTime());
      ends.add(
          CompletableFuture.supplyAsync(
              () -> writer.run("k", put).isAcknowledged() ? System.nanoTime() : Long.MAX_VALUE,
              TestThread::start));
      TimeUnit.MILLISECONDS.sleep(PACE_MILLIS);
    }
    long end = firstAcknowledged(writer, value + "-last");
    long slowest = 0;
    for (int i = starts.size() - 1; i >= 0; i--) {
      end = Math.min(end, ends.get(i).getNow(end));
      slowest = Math.max(slowest, end - starts.get(i));
    }
    return slowest;
  }

  /**
   * Sends a put every few milliseconds, without waiting for earlier ones, until one is
   * acknowledged.
   */
  private static long firstAcknowledged(MemberClient writer, String value) throws Exception {
    CompletableFuture<Long> accepted = new CompletableFuture<>();
    for (int i = 0; !accepted.isDone(); i++) {
      String next = value + "-" + i;
      Thread unused =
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
