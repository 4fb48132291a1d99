package io.metastore.raft.explorer;

import io.metastore.raft.directory.StoreFolders;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Schedules with consecutive seeds, for a time. {@link Explorer} lists the settings. Public for
 * {@link ProbedClasses} only; for one thread.
 */
public final class Exploration implements Callable<List<String>> {
  private static final String PREFIX = "metastore.explorer.";
  private static final String SEED = "seed ";
  private static final int EVENTS_SHOWN = 60;

  /** The first schedule loads the classes, and nothing is known about the machine yet. */
  private static final int FIRST_TEMPO = 3;

  private final Duration budget;
  private final long firstSeed;
  private final boolean keepGoing;
  private final Path traces;
  private final Optional<List<String>> replayed;
  private final long startNanos = System.nanoTime();
  private final Map<String, Long> counts = new TreeMap<>();

  /** Creates an exploration without starting it. */
  public Exploration(Properties settings) throws IOException {
    budget = Duration.ofSeconds(Long.parseLong(settings.getProperty(PREFIX + "seconds", "45")));
    keepGoing = Boolean.parseBoolean(settings.getProperty(PREFIX + "keep-going"));
    traces = Path.of(settings.getProperty(PREFIX + "traces", "target/explorer")).toAbsolutePath();
    String replay = settings.getProperty(PREFIX + "replay");
    replayed = replay == null ? Optional.empty() : Optional.of(Files.readAllLines(Path.of(replay)));
    firstSeed =
        replayed
            .map(lines -> Long.parseLong(lines.getFirst().substring(SEED.length())))
            .orElseGet(() -> Seed.of("ExplorerIT"));
  }

  /** Returns a report on each schedule that has violated an invariant. */
  @Override
  public List<String> call() throws Exception {
    System.out.printf("explorer: %d s from -Dmetastore.seed=%d%n", budget.toSeconds(), firstSeed);
    List<String> reports = new ArrayList<>();
    List<Integer> ports = Stream.generate(FreePorts::next).limit(2 * Cluster.MEMBERS_MAX).toList();
    Path memory = Path.of("/dev/shm");
    Path folder =
        Files.isWritable(memory)
            ? Files.createTempDirectory(memory, "metastore-explorer")
            : Files.createTempDirectory("metastore-explorer");
    try {
      Backups backups = Backups.create(folder);
      long seed = firstSeed;
      int tempo = FIRST_TEMPO;
      do {
        Stage stage =
            new Stage(Plan.of(replayed.isPresent() ? firstSeed : seed++), tempo, replayed);

        try {
          Schedule.run(stage, folder.resolve("members"), ports, backups);
        } catch (Exception e) {
          throw new IllegalStateException("the explorer has failed, see " + save(stage), e);
        }
        tempo = stage.slowness.tempo();
        finish(stage).ifPresent(reports::add);
      } while (elapsed().compareTo(budget) < 0 && (keepGoing || reports.isEmpty()));
    } finally {
      StoreFolders.delete(folder);
    }
    System.out.println("explorer: " + counts);
    if (counts.containsKey("acknowledged writes")
        && !counts.keySet().containsAll(List.of("elections", "commits"))) {
      throw new IllegalStateException("the probes have seen no election or no commit: " + counts);
    }
    return reports;
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private Optional<String> finish(Stage stage) throws IOException {
    Map<Invariant, String> violations = stage.trace.violations();
    stage.trace.count("schedules");
    stage.trace.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
    System.out.printf(
        "explorer: %d s, seed %d, tempo %d, %d elections, %d commits: %s%n",
        elapsed().toSeconds(),
        stage.plan.seed(),
        stage.tempo,
        stage.trace.counts().getOrDefault("elections", 0L),
        stage.trace.counts().getOrDefault("commits", 0L),
        outcome(stage));
    return violations.isEmpty() ? Optional.empty() : Optional.of(report(stage, save(stage)));
  }

  private String outcome(Stage stage) throws IOException {
    if (stage.trace.isViolated()) {
      return "VIOLATED " + stage.trace.violations();
    }
    return stage.trace.counts().containsKey(Stage.TOO_SLOW)
        ? "no violation, but the machine is too slow for the last checks; see " + save(stage)
        : "all invariants hold";
  }

  private Path save(Stage stage) throws IOException {
    List<String> lines =
        new ArrayList<>(List.of(SEED + stage.plan.seed(), stage.plan + ", tempo " + stage.tempo));
    lines.addAll(stage.trace.lines());
    String name = stage.plan.seed() + (replayed.isPresent() ? "-replayed" : "") + ".trace";
    return Files.write(Files.createDirectories(traces).resolve(name), lines);
  }

  /** Returns the violations, all decisions before the first one, and the last events before it. */
  private static String report(Stage stage, Path file) {
    StringBuilder report = new StringBuilder();
    stage
        .trace
        .violations()
        .forEach(
            (rule, evidence) ->
                report.append("violated: " + rule.claim() + "\n  " + evidence + "\n"));
    report.append("run it again with -D" + PREFIX + "replay=" + file + "\n");
    report.append(SEED + stage.plan.seed() + "\n" + stage.plan + "\n");
    List<String> lines =
        stage.trace.lines().stream().takeWhile(line -> !Trace.isViolation(line)).toList();
    for (int i = 0; i < lines.size(); i++) {
      if (i >= lines.size() - EVENTS_SHOWN || Trace.isDecision(lines.get(i))) {
        report.append(lines.get(i)).append('\n');
      }
    }
    return report.toString();
  }
}
