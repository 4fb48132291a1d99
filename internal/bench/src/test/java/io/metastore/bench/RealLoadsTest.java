package io.metastore.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of mixes, compare-and-put, fail-over and batches on a real socket. */
@Timeout(300)
@Tag("long")
final class RealLoadsTest {
  private static Bench run(FakeKv server, String args) {
    return Bench.run(server, (args + " --json").split(" "));
  }

  private static Bench failover(FakeKv server, String giveUp, String program) {
    String args = "failover --json --warmup 0s --after 0s --endpoints " + server.endpoint();
    return Bench.run((args + " --give-up " + giveUp + " -- " + program).split(" "));
  }

  @ParameterizedTest
  @CsvSource({"9,1,15,45", "1,3,200,250", "0,1,300,300", "1,0,0,0"})
  void aMixHasItsProportionAndCountsEachKind(int gets, int puts, int least, int most)
      throws Exception {
    try (FakeKv server = new FakeKv()) {
      String mix = "mix --gets " + gets + " --puts " + puts;
      Bench bench = run(server, mix + " --total 300 --clients 8 --key-space 5 --prefill");
      assertEquals(0, bench.exitCode(), bench.out() + bench.err());
      int put = server.puts.get() - 5;
      assertTrue(put >= least && put <= most, bench.out());
      assertEquals(put, bench.field("puts"));
      assertEquals(300 - put, bench.field("gets"));
      assertEquals(300 - put, server.ranges.get());
      Object median = ((Map<?, ?>) bench.field("putLatencyMillis")).get("p50");
      assertEquals(put == 0, Double.valueOf(0).equals(median));
    }
  }

  @ParameterizedTest
  @CsvSource({"--round-robin", "--arrivals random --rate 1000"})
  void requestsTakeTurnsOverTheEndpoints(String options) throws Exception {
    try (FakeKv one = new FakeKv();
        FakeKv other = new FakeKv()) {
      Bench bench =
          run(one, "put --total 10 --conns 2 " + options + " --endpoints " + other.endpoint());
      assertEquals(0, bench.exitCode(), bench.out() + bench.err());
      assertEquals(List.of(5, 5), List.of(one.puts.get(), other.puts.get()));
    }
  }

  @ParameterizedTest
  @CsvSource({"2048,6,60", "0,6,60", "8,0,0"})
  void updatesKnowTheRevisionsOfAnEarlierRun(int size, int watchers, int events) throws Exception {
    try (FakeKv server = new FakeKv()) {
      String options = "compare-and-put --ranges 3 --range-keys 2 --total 30";
      assertEquals(0, run(server, options + " --watchers 0").exitCode());
      Bench bench = run(server, options + " --watchers " + watchers + " --val-size " + size);
      assertEquals(0, bench.exitCode(), bench.out() + bench.err());
      assertEquals(30, bench.field("puts"));
      assertEquals(0, bench.field("conflicts"));
      assertEquals(events, bench.field("events"));
      assertEquals(6, server.stored.size());
      assertTrue(server.stored.values().stream().allMatch(value -> value.size() == size));
    }
  }

  @Test
  void randomUpdatesHaveValuesOfAllSizesInTheirRange() throws Exception {
    try (FakeKv server = new FakeKv()) {
      String options = "compare-and-put --ranges 1 --range-keys 100 --total 100 --watchers 1";
      Bench bench = run(server, options + " --random-keys --val-size 10 --val-size-max 12");
      assertEquals(0, bench.exitCode(), bench.out() + bench.err());
      assertTrue(server.stored.size() < 90, "some keys had several turns");
      assertEquals(
          List.of(10, 11, 12),
          server.stored.values().stream().map(value -> value.size()).distinct().sorted().toList());
    }
  }

  @Test
  void withSkipLostAServerThatStopsGetsNoFurtherRequests() throws Exception {
    try (FakeKv stays = new FakeKv()) {
      CompletableFuture<Bench> running;
      try (FakeKv stops = new FakeKv()) {
        String load = "put --total 400 --rate 400 --conns 2 --round-robin --skip-lost --endpoints ";
        running = CompletableFuture.supplyAsync(() -> run(stays, load + stops.endpoint()));
        while (stops.puts.get() == 0 && !running.isDone()) {
          Thread.onSpinWait();
        }
      }
      Bench bench = running.get();
      // Without the option, every second request would fail.
      assertTrue((Integer) bench.field("failed") < 40, bench.out());
    }
  }

  @Test
  void withReconnectEachRequestHasAConnectionOfItsOwn() throws Exception {
    try (FakeKv server = new FakeKv()) {
      Bench bench = run(server, "put --total 10 --reconnect");
      assertEquals(0, bench.exitCode(), bench.out() + bench.err());
      assertEquals(10, server.puts.get());
      assertTrue(server.connections.get() >= 10, server.connections::toString);
    }
  }

  @Test
  void aConflictIsNoErrorAndHasNoEvent() throws Exception {
    try (FakeKv server = new FakeKv()) {
      Bench bench =
          run(
              server,
              "compare-and-put --ranges 1 --range-keys 1 --watchers 2 --clients 50 --total 200");
      assertEquals(0, bench.exitCode(), bench.out() + bench.err());
      int puts = (int) server.revision.get() - 1;
      assertEquals(puts, bench.field("puts"));
      assertEquals(200 - puts, bench.field("conflicts"));
      assertEquals(2 * puts, bench.field("events"));
    }
  }

  @Test
  void eventsWithoutThePreviousValueAreErrors() throws Exception {
    try (FakeKv server = new FakeKv()) {
      server.watches.forgetful = true;
      Bench bench = run(server, "compare-and-put --ranges 1 --range-keys 1 --watchers 2 --total 4");
      assertEquals(1, bench.exitCode(), bench.out());
      assertEquals(Map.of("event without prev_kv", 6), bench.field("errors"));
    }
  }

  @Test
  void aRepeatedEventOfAnUpdateIsAnError() throws Exception {
    try (FakeKv server = new FakeKv()) {
      server.watches.repeated = 1;
      Bench bench = run(server, "compare-and-put --ranges 1 --watchers 1 --total 4");
      assertEquals(1, bench.exitCode(), bench.out());
      assertTrue(bench.out().contains("event came twice"), bench.out());
    }
  }

  @Test
  void failoverMeasuresUntilPutsAreAcknowledgedAgain(@TempDir Path folder) throws Exception {
    Path fault = folder.resolve("fault");
    try (FakeKv server = new FakeKv()) {
      AtomicInteger refused = new AtomicInteger();
      server.putStatus =
          n ->
              Files.exists(fault) && refused.incrementAndGet() <= 40
                  ? Status.UNAVAILABLE
                  : Status.OK;
      Bench bench = failover(server, "200s", "touch " + fault);
      assertEquals(0, bench.exitCode(), bench.out() + bench.err());
      assertTrue(refused.get() > 40, bench.out());
      assertTrue((double) bench.field("firstPutMillis") > 0, bench.out());
      assertTrue((double) bench.field("longestPauseMillis") > 0, bench.out());
    }
  }

  @Test
  void failoverFailsWithItsCommandOrWithoutAcknowledgements() throws Exception {
    try (FakeKv server = new FakeKv()) {
      assertEquals(
          new Bench(1, "", "bench: [false] ended with exit code 1\n"),
          lastLine(failover(server, "200s", "false")));
      server.silent = true;
      assertEquals(
          new Bench(1, "", "bench: no put was acknowledged within 50 ms\n"),
          lastLine(failover(server, "50ms", "true")));
    }
  }

  /** Drops the lines of progress that a slow run has. */
  private static Bench lastLine(Bench bench) {
    return new Bench(bench.exitCode(), bench.out(), bench.err().lines().toList().getLast() + "\n");
  }

  @Test
  void aBatchGoesOnAfterFailuresAndTakesLinesAsPeopleTypeThem(@TempDir Path folder)
      throws Exception {
    try (FakeKv server = new FakeKv()) {
      String put =
          "put --warmup 0s --give-up 200s --total 1 --key-space 1 --endpoints " + server.endpoint();
      Path file =
          Files.writeString(
              folder.resolve("loads"),
              String.join(
                  "\r\n",
                  "\uFEFF# loads",
                  "put --clients 0",
                  "put --key-prefix 'a",
                  "batch",
                  "  ",
                  "\t" + put + "  --key-prefix='a \"b'\"/\" # it's the last "));
      Bench bench = Bench.run("batch", file.toString());
      assertEquals(2, bench.exitCode(), bench.err());
      assertEquals(
          List.of("exit 2", "exit 2", "exit 2", "exit 0"),
          bench.out().lines().filter(line -> line.startsWith("exit")).toList());
      assertTrue(bench.err().contains("a quote is not closed: put --key-prefix 'a"), bench.err());
      assertEquals("a \"b/00000000000", server.stored.keySet().iterator().next().toStringUtf8());
    }
  }
}
