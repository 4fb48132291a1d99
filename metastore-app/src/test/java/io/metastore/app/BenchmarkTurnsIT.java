package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The turns of {@code tests/benchmarks/clusters.sh} favour no server. */
@Tag("release")
final class BenchmarkTurnsIT {
  @TempDir private Path folder;

  private List<String> run(String commands) throws Exception {
    Command run =
        Command.run(
            folder,
            Map.of("SCRIPTS", Path.of("../tests/benchmarks").toAbsolutePath().toString()),
            "bash",
            "-euc",
            "LC_ALL=C PORT=1; cd \"$SCRIPTS\"; . ./figures.sh; . ./clusters.sh; " + commands);
    assertEquals(0, run.exitCode(), run::toString);
    return run.output().lines().toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void eachServerHasEachPlaceAndFollowsEachOtherEquallyOften(int count) throws Exception {
    Map<String, Integer> times = new HashMap<>();
    for (String round :
        run(
            "servers=({1..%d}); for r in {1..%d}; do in_turn $r; done"
                .formatted(count, 2 * count))) {
      List<String> order = List.of(round.split(" "));
      assertEquals(count, Set.copyOf(order).size(), round);
      for (int place = 0; place < count; place++) {
        times.merge(order.get(place) + " in place " + place, 1, Integer::sum);
        if (place > 0) {
          times.merge(order.get(place) + " after " + order.get(place - 1), 1, Integer::sum);
        }
      }
    }
    assertEquals(Set.of(2), Set.copyOf(times.values()), times::toString);
  }

  /** The members use a whole processor in the fifth and sixth quarter of a second. */
  @ParameterizedTest
  @CsvSource({"put:1000, 5, 7", "get:100, 5, 1", "put:1000, 1, 4", "put:1000, 0, 0"})
  void theNextTurnWaitsForWorkThatBeginsAfterThePuts(String row, int limit, String quarters)
      throws Exception {
    String members =
        """
        now=0 cpu=(0 0 0 0 0 0.25 0.5 0.5)
        sleep() { now=$((now + 1)); }
        server_cpu() { echo "${cpu[now]}"; }
        """;
    assertEquals(
        List.of(quarters), run(members + "SETTLE=%d; settle %s; echo $now".formatted(limit, row)));
  }
}
