package io.metastore.app.cluster;

import io.metastore.support.rotation.Rotation;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Power cuts beneath the log and RocksDB together, in each {@link PowerPhase}. */
@Tag("faults")
final class PowerCutsIT {
  /** Returns one cut at each point. The file systems take turns, so each phase has both. */
  static List<PowerCut> cuts() throws InterruptedException {
    long seed = Seed.random("PowerCutsIT").nextLong();
    long turn = Rotation.ofThisBuild().map(Rotation::number).orElse(seed);
    Optional<Pattern> only =
        Optional.ofNullable(System.getProperty("metastore.power.only")).map(Pattern::compile);
    List<PowerCut> cuts = new ArrayList<>();
    for (PowerPhase phase : PowerPhase.values()) {
      for (String point : phase.points()) {
        List<PowerCut> all = PowerCut.at(phase, point, seed);
        if (only.isPresent()) {
          all.stream().filter(cut -> only.get().matcher(cut.toString()).find()).forEach(cuts::add);
        } else {
          cuts.add(all.get(Math.floorMod(turn++, all.size())));
        }
      }
    }
    return cuts;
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
