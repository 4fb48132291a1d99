package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.storage.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Rounds of legal extremes, drawn from a seed. The package's description has the checks. */
@Isolated
@Tag("loads")
final class ExtremesIT {
  private static final String PROPERTY = "metastore.extremes.";

  /** The first two rounds have both sizes of a cluster and every kind of shape. */
  private static final int ROUNDS_MIN = 2;

  private final long seed = Seed.of("ExtremesIT");
  private final List<String> findings = new ArrayList<>();

  @Test
  void noLegalRequestAndNoRoutineStepTakesAMemberDown(@TempDir Path folder) throws Exception {
    Duration time = Duration.ofSeconds(Long.getLong(PROPERTY + "seconds", 0));
    int only = Integer.getInteger(PROPERTY + "round", 0);

    long start = System.nanoTime();
    if (only > 0) {
      Round round = Round.of(seed).limit(only).toList().getLast();
      do {
        run(only, round, folder);
      } while (System.nanoTime() - start < time.toNanos());
    } else {
      Iterator<Round> rounds = Round.of(seed).iterator();
      for (int i = 1; i <= ROUNDS_MIN || System.nanoTime() - start < time.toNanos(); i++) {
        run(i, rounds.next(), folder);
      }
    }
    assertTrue(findings.isEmpty(), () -> String.join("\n", findings));
  }

  private void run(int number, Round round, Path folder) throws Exception {
    String name = "-Dmetastore.seed=" + seed + " -D" + PROPERTY + "round=" + number;
    System.out.println("ExtremesIT: " + name + ", members: " + round.first().size());
    Path own = Files.createDirectory(folder.resolve("round"));
    try {
      new RoundRun(round).run(own);
    } catch (AssertionError e) {
      String report = "finding with " + name + ": " + e.getMessage();
      if (!Boolean.getBoolean(PROPERTY + "keep-going")) {
        throw new AssertionError(report, e.getCause());
      }
      System.out.println(report);
      findings.add(report.lines().findFirst().orElseThrow());
    }
    try (Stream<Path> files = Files.walk(own)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }
}
