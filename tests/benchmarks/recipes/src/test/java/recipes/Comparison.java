package recipes;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import recipes.Member.Call;

/**
 * Measures puts, locks and a counter, or a work queue, on three members of one product, all in this
 * JVM.
 */
final class Comparison {
  private static final int THREADS = 24;
  private static final int LOADS = 4;
  private static final int WARM_UP_PASSES = 3;

  private final List<Member> members;
  private final List<Call> puts = new ArrayList<>();
  private final List<Call> locks = new ArrayList<>();
  private final List<Call> increments = new ArrayList<>();
  private final AtomicLong guarded = new AtomicLong();

  private Comparison(List<Member> members) throws Exception {
    this.members = members;
    for (int i = 0; i < THREADS; i++) {
      Member member = members.get(i % members.size());
      puts.add(member.put("/key" + i, new byte[256]));
      // Not atomic, so two holders could lose an increment.
      locks.add(member.lock("/contended", () -> guarded.set(guarded.get() + 1)));
      increments.add(member.increment("/counter"));
    }
  }

  /**
   * The arguments: product, folder, first port, seconds of the warm-up, seconds of each load, and
   * {@code basic} or {@code queue}.
   */
  public static void main(String[] arguments) throws Exception {
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              failure.printStackTrace();
              Runtime.getRuntime().halt(1);
            });
    Path folder = Path.of(arguments[1]);
    int port = Integer.parseInt(arguments[2]);
    Duration warmUp = Duration.ofSeconds(Long.parseLong(arguments[3]));
    Comparison comparison =
        new Comparison(
            switch (arguments[0]) {
              case "ZooKeeper" -> ZooKeeperMember.start(folder, port);
              case "Hazelcast" -> HazelcastMember.start(port);
              default -> MetastoreMember.start(folder, port);
            });
    boolean queue = arguments[5].equals("queue");
    for (int i = 0; i < WARM_UP_PASSES; i++) {
      comparison.measure(queue, warmUp.dividedBy((queue ? 2L : LOADS) * WARM_UP_PASSES));
    }
    System.out.print(comparison.measure(queue, Duration.ofSeconds(Long.parseLong(arguments[4]))));
    System.exit(0);
  }

  private String measure(boolean queue, Duration time) throws Exception {
    return queue
        ? line("items of a queue per s, 1 worker", QueueLoad.rate(members, 1, time))
            + line("items of a queue per s, 32 workers", QueueLoad.rate(members, 32, time))
        : measure(time);
  }

  /** Runs each load for a time. Returns a line for each figure: its name, a tab and its value. */
  private String measure(Duration time) throws Exception {
    Sample put = run(puts, time);
    // At each member in turn, because the leader is faster than a follower.
    double free = 0;
    for (Member member : members) {
      free += run(List.of(member.lock("/free", () -> {})), time.dividedBy(members.size())).rate();
    }
    guarded.set(0);
    Sample contended = run(locks, time);
    contended.requireCalls(guarded.get());
    long before = members.getFirst().count("/counter");
    Sample counted = run(increments, time);
    counted.requireCalls(members.getFirst().count("/counter") - before);
    return line("puts per s", put.rate())
        + line("a free lock, taken and released by one thread, per s", free / members.size())
        + line("a contended lock, per s", contended.rate())
        + line("increments of one counter per s", counted.rate())
        + line("p99 of an increment, ms", counted.millis(0.99))
        + line("slowest increment, ms", counted.millis(1))
        + line("threads after the loads", ManagementFactory.getThreadMXBean().getThreadCount());
  }

  private static String line(String figure, double value) {
    return String.format(Locale.ROOT, "%s\t%.1f%n", figure, value);
  }

  @SuppressWarnings("ArrayRecordComponent") // Samples are never compared.
  private record Sample(long[] sortedNanos, double rate) {
    double millis(double quantile) {
      return sortedNanos[(int) (quantile * (sortedNanos.length - 1))] / 1e6;
    }

    void requireCalls(long counted) {
      if (counted != sortedNanos.length) {
        throw new IllegalStateException(sortedNanos.length + " calls have counted to " + counted);
      }
    }
  }

  /** Repeats each call on a thread of its own. */
  private static Sample run(List<Call> calls, Duration time) throws Exception {
    long start = System.nanoTime();
    List<Future<long[]>> parts = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      calls.forEach(call -> parts.add(threads.submit(() -> repeat(call, start + time.toNanos()))));
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    LongStream.Builder all = LongStream.builder();
    for (Future<long[]> part : parts) {
      Arrays.stream(part.get()).forEach(all);
    }
    long[] nanos = all.build().sorted().toArray();
    return new Sample(nanos, nanos.length / seconds);
  }

  private static long[] repeat(Call call, long end) throws Exception {
    LongStream.Builder nanos = LongStream.builder();
    do {
      long begin = System.nanoTime();
      call.run();
      nanos.add(System.nanoTime() - begin);
    } while (System.nanoTime() - end < 0);
    return nanos.build().toArray();
  }
}
