package io.metastore.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of watches that start in the past, on a real socket. */
@Timeout(300)
final class WatchHistoryCommandTest {
  /** Runs the command with 4 watchers and 40 keys, each of which is put twice. */
  private static Bench replay(FakeKv server, String options) {
    String common =
        "watch-history --revisions 80 --writers 1 --watchers 4 --streams 2 --range-keys 10 --json - ";
    return Bench.run(server, (common + options).split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "own, 80",
    "own-prev, 80",
    "own-spread, 80",
    "shared, 16",
    "shared-spread, 10",
    "all, 320"
  })
  void eachShapeGetsItsEvents(String shape, int events) throws Exception {
    try (FakeKv server = new FakeKv()) {
      Bench bench = replay(server, "--shapes " + shape);
      assertEquals(0, bench.exitCode(), bench.out() + bench.err());
      assertEquals(events, ((Map<?, ?>) bench.field(shape)).get("events"));
    }
  }

  @Test
  void aRepeatedEventIsAnError() throws Exception {
    try (FakeKv server = new FakeKv()) {
      server.watches.repeated = 5;
      Bench bench = replay(server, "--shapes own");
      assertEquals(1, bench.exitCode());
      Map<?, ?> errors = (Map<?, ?>) bench.field("errors");
      assertEquals(1, errors.get("own: event came twice or out of order"), bench.out());
    }
  }

  @Test
  @Tag("long")
  void aMissingPreviousRecordIsAnError() throws Exception {
    try (FakeKv server = new FakeKv()) {
      server.watches.forgetful = true;
      Bench bench = replay(server, "--shapes own,own-prev");
      assertEquals(1, bench.exitCode());
      assertEquals(Map.of("own-prev: event without prev_kv", 40), bench.field("errors"));
    }
  }
}
