package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.support.model.Answer;
import io.metastore.support.model.KeyState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/** Execution of one round on a new cluster. Used by one thread. */
final class RoundRun {
  private static final long SMALL_PUT_PAUSE_MILLIS = 500;
  private static final long SAMPLE_PAUSE_MILLIS = 100;

  /** Longest wait for a small put. It allows for an election on a busy machine. */
  private static final Duration SMALL_PUT_WAIT_MAX = Duration.ofSeconds(60);

  /** The peak of the memory depends on the moments at which RocksDB flushes and merges. */
  private static final long MARGIN_BYTES = Member.LIMIT_BYTES / 8;

  private final Round round;
  private final Cluster cluster = new Cluster();
  private String current = "the start";
  private int steps;
  private long writtenKeyBytes;

  RoundRun(Round round) {
    this.round = round;
  }

  /** Runs the round. A failure has the step, the round and the members' last log lines. */
  void run(Path folder) throws Exception {
    try {
      cluster.start(folder, round.first());
      work();
    } catch (Exception | AssertionError e) {
      StringBuilder report =
          new StringBuilder(e instanceof AssertionError ? e.getMessage() : e.toString());
      report
          .append("\nin ")
          .append(current)
          .append("\nof the round\n")
          .append(round.toString().indent(2));
      for (Member member : cluster.members()) {
        report.append(member.lastLines());
      }
      throw new AssertionError(report.toString(), e);
    } finally {
      cluster.close();
    }
  }

  private void work() throws Exception {
    if (round.auth()) {
      cluster.users().enable(cluster.root(cluster.member(0)));
    }
    if (round.first().size() == 1) {
      // Followers work after a request is answered, which would blur its cost.
      step("the growth of costs", new Growth(cluster.client(cluster.member(0)))::check);
    } else {
      step("the different limits", this::checkLimits);
    }
    for (int i = 1; i <= round.workloads().size(); i++) {
      Workload workload = round.workloads().get(i - 1);
      System.out.println("  " + workload.shape());
      writtenKeyBytes += (long) workload.shape().keys() * workload.shape().keyBytes();
      WorkloadRun run = new WorkloadRun(cluster, new Records("/w" + i + "/", workload.shape(), i));
      for (List<Step> group : workload.groups()) {
        Member disturbed = cluster.member(steps);
        step(group.toString(), () -> Tasks.each(group, step -> () -> run.run(step, disturbed)));
      }
    }
    Member widest =
        Collections.max(
            cluster.members(), Comparator.comparingInt(one -> one.flags().requestBytesMax()));
    step("all overloads at once", new Overload(cluster, widest)::run);
    // The members may have to replay these entries under lower limits.
    step("the limits", this::checkLimits);
    step("the restart with other flags", this::restart);
  }

  /** Runs a task while small puts go to each member in turn. */
  private void step(String name, Tasks.Task task) throws Exception {
    current = name;
    steps++;
    long start = System.nanoTime();
    CountDownLatch done = new CountDownLatch(1);
    LongAccumulator longest = new LongAccumulator(Math::max, 0);
    Tasks.together(
        () -> {
          task.run();
          done.countDown();
        },
        () -> {
          for (int i = 0; !done.await(SMALL_PUT_PAUSE_MILLIS, TimeUnit.MILLISECONDS); i++) {
            longest.accumulate(smallPutNanos(cluster.member(i)));
          }
        },
        () -> {
          do {
            cluster.members().forEach(Member::sampleMemory);
          } while (!done.await(SAMPLE_PAUSE_MILLIS, TimeUnit.MILLISECONDS));
        });
    for (Member member : cluster.members()) {
      longest.accumulate(smallPutNanos(member));
      member.reconnected();
    }
    List<Long> peaksMib = cluster.members().stream().map(Member::takePeakMib).toList();
    System.out.printf(
        "  %5.1f s, small put %4.1f s, %s MiB: %s%s%n",
        (System.nanoTime() - start) / 1e9,
        longest.get() / 1e9,
        peaksMib,
        name,
        cluster.takeRefusals());
    assertTrue(
        Collections.max(peaksMib) <= memoryMibMax(),
        () -> "anonymous memory of " + peaksMib + " MiB is above " + memoryMibMax());
  }

  /** Returns the limit, with what docs/memory.md adds for large requests and long keys. */
  private long memoryMibMax() {
    int requestBytes = round.first().stream().mapToInt(Flags::requestBytesMax).max().orElseThrow();
    long forRequests = 16L * Math.max(0, requestBytes - (1536 << 10));
    return (Member.LIMIT_BYTES + MARGIN_BYTES + forRequests + 2 * writtenKeyBytes) >> 20;
  }

  private long smallPutNanos(Member member) throws Exception {
    long start = System.nanoTime();
    cluster.client(member).smallPut();
    Duration wait = Duration.ofNanos(System.nanoTime() - start);
    assertTrue(
        wait.compareTo(SMALL_PUT_WAIT_MAX) < 0 || member.isRestarted(),
        () -> "a small put at " + member + " took " + wait);
    return wait.toNanos();
  }

  /**
   * Each member accepts its largest put with its longest key, which all members then have. It
   * refuses a larger put, and a longer key.
   */
  private void checkLimits() throws Exception {
    for (Member member : cluster.members()) {
      Client client = cluster.client(member);
      String prefix = "/" + member + "/";
      int keyBytes = member.flags().keyBytesMax();
      int valueBytes = member.flags().payloadBytesMax() - keyBytes;
      Records largest = new Records(prefix, new Shape(1, keyBytes, valueBytes), 0);
      Records longer = new Records(prefix, new Shape(1, keyBytes + 1, 0), 0);
      Records larger = new Records(prefix, new Shape(1, 16, member.flags().requestBytesMax()), 0);
      client.call(KVGrpc.getPutMethod(), Requests.put(largest.put(0)));
      assertTrue(
          client.failsWith(
              KVGrpc.getPutMethod(), Requests.put(larger.put(0)), ErrorCode.REQUEST_TOO_LARGE),
          member + " accepts a put above its limit");
      assertTrue(
          client.failsWith(
              KVGrpc.getPutMethod(), Requests.put(longer.put(0)), ErrorCode.KEY_TOO_LONG),
          member + " accepts a key above its limit");
      for (Member reader : cluster.members()) {
        Answer.Found found = (Answer.Found) cluster.client(reader).read(largest.get(0));
        assertEquals(
            List.of(largest.put(0).value()), found.keys().stream().map(KeyState::value).toList());
      }
    }
  }

  private void restart() throws Exception {
    long revision = cluster.client(cluster.member(0)).smallPut();
    int hash = cluster.agreedHash(revision);
    List<Member> members = cluster.members();
    Tasks.each(
        members,
        member -> () -> member.restart(round.kill(), round.last().get(members.indexOf(member))));
    assertEquals(hash, cluster.agreedHash(revision), "hash after the restart");
  }
}
