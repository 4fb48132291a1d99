package io.metastore.app;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Benchmark of our client beside jetcd, in one JVM against one server, in alternating turns. Run by
 * hand with the server's URL; prints a table.
 */
final class ClientBenchmark {
  private static final int MANY = 64;
  private static final int WARM_UP_ROUNDS = 6;
  private static final int ROUNDS = 9;
  private static final Duration TURN = Duration.ofMillis(160);
  private static final Bytes KEY = Bytes.of("/bench/key");
  private static final Bytes VALUE = Bytes.of("v".repeat(256));

  /** Caller that repeats a call until a time, and records each latency. */
  private interface Caller {
    CompletableFuture<?> start(long endNanos, LongConsumer nanos);
  }

  private record Load(String name, int callers, Caller jetcd, Caller ours) {}

  private record Turn(double perSecond, double medianMicros, double tailMicros) {}

  private record Round(Turn jetcd, Turn ours) {}

  private final ExecutorService threads;
  private final Metastore ours;
  private final Client jetcd;
  private final KV writer;

  private ClientBenchmark(ExecutorService threads, Metastore ours, Client jetcd, KV writer) {
    this.threads = threads;
    this.ours = ours;
    this.jetcd = jetcd;
    this.writer = writer;
  }

  /** Runs the benchmark; the arguments are the URL, and perhaps a pattern for the rows. */
  public static void main(String[] arguments) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        Metastore ours = Metastore.remote(arguments[0]).connect();
        Client jetcd = Client.builder().endpoints(arguments[0]).build();
        Client writer = Client.builder().endpoints(arguments[0]).build()) {
      ours.put(KEY, VALUE);
      String rows = arguments.length > 1 ? arguments[1] : ".*";
      measure(
          new ClientBenchmark(threads, ours, jetcd, writer.getKVClient())
              .loads().stream().filter(load -> load.name().matches(rows)).toList());
    }
  }

  private List<Load> loads() {
    KV kv = jetcd.getKVClient();
    ByteSequence key = sequence(KEY);
    ByteSequence value = sequence(VALUE);
    List<Load> loads = new ArrayList<>();
    for (int callers : new int[] {1, MANY}) {
      loads.add(
          new Load(
              "get, blocking",
              callers,
              blocking(() -> kv.get(key).join().getKvs().getFirst().getValue()),
              blocking(() -> ours.get(KEY).orElseThrow().value())));
      loads.add(
          new Load(
              "get, futures",
              callers,
              chained(() -> kv.get(key).thenApply(got -> got.getKvs().getFirst().getValue())),
              chained(() -> ours.async().get(KEY).thenApply(got -> got.orElseThrow().value()))));
      loads.add(
          new Load(
              "put, blocking",
              callers,
              blocking(() -> kv.put(key, value).join()),
              blocking(() -> ours.put(KEY, VALUE))));
      loads.add(
          new Load(
              "put, futures",
              callers,
              chained(() -> kv.put(key, value)),
              chained(() -> ours.async().put(KEY, VALUE))));
      loads.add(watches(callers, true));
      loads.add(watches(callers, false));
    }
    return loads;
  }

  /**
   * Returns the load whose call is a third client's put, until all watches have its event. Our
   * events go to a waiting thread for each watch.
   *
   * @param handOver true if jetcd's events do too; false if they count on its event loop
   */
  private Load watches(int count, boolean handOver) {
    Bytes theirKey = Bytes.of("/bench/a" + count + handOver);
    Bytes ourKey = Bytes.of("/bench/b" + count + handOver);
    Semaphore events = new Semaphore(0);
    for (int i = 0; i < count; i++) {
      Semaphore arrived = handOver ? relayedTo(events) : events;
      var _ =
          jetcd
              .getWatchClient()
              .watch(sequence(theirKey), response -> arrived.release(response.getEvents().size()));
      Watch watch = ours.watch(WatchOptions.of(Keys.one(ourKey)));
      threads.execute(() -> watch.forEachRemaining(event -> events.release()));
    }
    return new Load(
        "event of "
            + count
            + (handOver ? " watches, jetcd to threads" : " watches, jetcd's listener"),
        1,
        blocking(() -> putAndAwait(theirKey, events, count)),
        blocking(() -> putAndAwait(ourKey, events, count)));
  }

  private static Semaphore relayedTo(Semaphore events) {
    Semaphore arrived = new Semaphore(0);
    var _ =
        Thread.startVirtualThread(
            () -> {
              while (true) {
                arrived.acquireUninterruptibly();
                events.release();
              }
            });
    return arrived;
  }

  private Bytes putAndAwait(Bytes key, Semaphore events, int count) {
    var _ = writer.put(sequence(key), sequence(VALUE));
    try {
      if (!events.tryAcquire(count, 10, TimeUnit.SECONDS)) {
        throw new IllegalStateException("an event of " + key + " is missing");
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return key;
  }

  private static ByteSequence sequence(Bytes bytes) {
    return ByteSequence.from(bytes.toByteArray());
  }

  private Caller blocking(Supplier<?> call) {
    return (end, nanos) ->
        CompletableFuture.runAsync(
            () -> {
              do {
                long begin = System.nanoTime();
                var _ = call.get();
                nanos.accept(System.nanoTime() - begin);
              } while (System.nanoTime() - end < 0);
            },
            threads);
  }

  /** Returns a caller that starts each call in a dependent stage of the one before. */
  private static Caller chained(Supplier<CompletableFuture<?>> call) {
    return (end, nanos) -> {
      CompletableFuture<Void> done = new CompletableFuture<>();
      chain(call, end, nanos, done);
      return done;
    };
  }

  private static void chain(
      Supplier<CompletableFuture<?>> call,
      long end,
      LongConsumer nanos,
      CompletableFuture<Void> done) {
    long begin = System.nanoTime();
    if (begin - end >= 0) {
      done.complete(null);
      return;
    }
    var _ =
        call.get()
            .whenComplete(
                (result, failure) -> {
                  if (failure == null) {
                    nanos.accept(System.nanoTime() - begin);
                    chain(call, end, nanos, done);
                  } else {
                    done.completeExceptionally(failure);
                  }
                });
  }

  private static void measure(List<Load> loads) {
    Round[][] rounds = new Round[loads.size()][ROUNDS];
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      for (int i = 0; i < loads.size(); i++) {
        Load load = loads.get(i);
        boolean oursFirst = round % 2 == 0;
        Turn first = turn(oursFirst ? load.ours() : load.jetcd(), load.callers());
        Turn second = turn(oursFirst ? load.jetcd() : load.ours(), load.callers());
        if (round >= 0) {
          rounds[i][round] = oursFirst ? new Round(second, first) : new Round(first, second);
        }
      }
    }
    System.out.println("| call | callers | per s | ratio | p50 µs | ratio | p99 µs | ratio |");
    System.out.println("|---|--:|--:|--:|--:|--:|--:|--:|");
    for (int i = 0; i < loads.size(); i++) {
      System.out.printf(
          "| %s | %d | %s | %s | %s |%n",
          loads.get(i).name(),
          loads.get(i).callers(),
          cells(rounds[i], Turn::perSecond),
          cells(rounds[i], Turn::medianMicros),
          cells(rounds[i], Turn::tailMicros));
    }
  }

  private static Turn turn(Caller caller, int callers) {
    List<LongStream.Builder> latencies =
        Stream.generate(LongStream::builder).limit(callers).toList();
    long begin = System.nanoTime();
    latencies.stream()
        .map(own -> caller.start(begin + TURN.toNanos(), own))
        .toList()
        .forEach(CompletableFuture::join);
    long took = System.nanoTime() - begin;
    long[] nanos = latencies.stream().flatMapToLong(LongStream.Builder::build).sorted().toArray();
    return new Turn(
        nanos.length * 1e9 / took,
        nanos[nanos.length / 2] / 1e3,
        nanos[(int) (nanos.length * 0.99)] / 1e3);
  }

  /** Returns the medians of both clients, and the median of the rounds' ratios. */
  private static String cells(Round[] rounds, ToDoubleFunction<Turn> figure) {
    ToDoubleFunction<Round> jetcd = round -> figure.applyAsDouble(round.jetcd());
    ToDoubleFunction<Round> ours = round -> figure.applyAsDouble(round.ours());
    return "%.0f / %.0f | %.2f"
        .formatted(
            median(rounds, jetcd),
            median(rounds, ours),
            median(rounds, round -> ours.applyAsDouble(round) / jetcd.applyAsDouble(round)));
  }

  private static double median(Round[] rounds, ToDoubleFunction<Round> figure) {
    return Arrays.stream(rounds).mapToDouble(figure).sorted().toArray()[rounds.length / 2];
  }
}
