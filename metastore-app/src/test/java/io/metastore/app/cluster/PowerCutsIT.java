package io.metastore.app.cluster;

import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Power cuts beneath the log and RocksDB together, in each {@link PowerPhase}. */
@Tag("faults")
final class PowerCutsIT {
  /** Returns the cuts that {@code metastore.power.only} selects, or else one in each phase. */
  static List<PowerCut> cuts() {
    long seed = Seed.random("PowerCutsIT").nextLong();
    String only = System.getProperty("metastore.power.only");
    if (only == null) {
      List<PowerCut> cuts = new ArrayList<>();
      for (PowerPhase phase : PowerPhase.values()) {
        String system = LoopDisk.FILE_SYSTEMS.get(cuts.size() % LoopDisk.FILE_SYSTEMS.size());
        cuts.add(PowerCut.usual(phase, system, seed));
      }
      return cuts;
    }
    Pattern name = Pattern.compile(only);
    return Stream.of(PowerPhase.values())
        .flatMap(
            phase ->
                phase.points().stream().flatMap(point -> PowerCut.at(phase, point, seed).stream()))
        .filter(cut -> name.matcher(cut.toString()).find())
        .toList();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cuts")
  @Execution(ExecutionMode.CONCURRENT)
  void nothingAcknowledgedIsLost(PowerCut cut, @TempDir Path folder) throws Exception {
    long start = System.nanoTime();
    cut.run(folder);
    System.out.printf(
        "%3d s  %s%n", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start), cut);
  }
}
