package io.metastore.raft.explorer;

import io.metastore.api.file.FileTrees;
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
import java.util.function.LongFunction;

/**
 * Schedules with the seeds that have found a bug, and then with consecutive seeds. Public for
 * {@link ProbedClasses} only; for one thread. The settings:
 *
 * <pre>
 *   metastore.seed                  seed of the first schedule; leaves out the {@link KnownSeeds}
 *   metastore.explorer.schedules    number of schedules with consecutive seeds; 24, with instances 3
 *   metastore.explorer.seconds      time until which further schedules begin; 0
 *   metastore.explorer.lanes        most schedules at a time; six for each processor, at most 24
 *   metastore.explorer.patience     seconds within which members must catch up; 90
 *   metastore.explorer.replicas     share of the schedules that have replicas; 0.4
 *   metastore.explorer.hangs        share of the schedules in which a disk hangs for good; 0.25
 *   metastore.explorer.instances    true for schedules with automatic membership, and no others
 *   metastore.explorer.keep-going   true to go on after a violation
 *   metastore.explorer.traces       folder for the traces of violations; target/explorer
 *   metastore.explorer.replay       trace whose decisions are repeated until one run fails
 * </pre>
 */
public final class Exploration implements Callable<List<String>> {
  private static final String PREFIX = "metastore.explorer.";
  private static final String SEED = "seed ";
  private static final int EVENTS_SHOWN = 60;

  /** A schedule waits most of its time, so one processor serves several. */
  private static final int LANES = Math.min(24, 6 * Runtime.getRuntime().availableProcessors());

  private final List<Long> knownSeeds;
  private final long schedulesMin;
  private final Duration budget;
  private final long firstSeed;
  private final int lanesMax;
  private final boolean keepGoing;
  private final LongFunction<Plan> plans;
  private final Path traces;
  private final Optional<List<String>> replayed;
  private final long startNanos = System.nanoTime();
  private final Map<String, Long> counts = new TreeMap<>();
  private int started;

  /** Creates an exploration without starting it. */
  public Exploration(Properties settings) throws IOException {
    budget = Duration.ofSeconds(Long.parseLong(settings.getProperty(PREFIX + "seconds", "0")));
    lanesMax = Integer.parseInt(settings.getProperty(PREFIX + "lanes", String.valueOf(LANES)));
    keepGoing = Boolean.parseBoolean(settings.getProperty(PREFIX + "keep-going"));
    boolean instances = Boolean.parseBoolean(settings.getProperty(PREFIX + "instances"));
    plans = instances ? Plan::withInstances : Plan::of;
    traces = Path.of(settings.getProperty(PREFIX + "traces", "target/explorer")).toAbsolutePath();
    String replay = settings.getProperty(PREFIX + "replay");
    replayed = replay == null ? Optional.empty() : Optional.of(Files.readAllLines(Path.of(replay)));
    firstSeed =
        replayed
            .map(lines -> Long.parseLong(lines.getFirst().substring(SEED.length())))
            .or(
                () ->
                    Optional.ofNullable(settings.getProperty("metastore.seed")).map(Long::valueOf))
            .orElseGet(() -> Seed.of("ExplorerIT"));
    if (replayed.isPresent() || settings.getProperty("metastore.seed") != null) {
      knownSeeds = List.of();
    } else {
      knownSeeds = instances ? KnownSeeds.WITH_INSTANCES : KnownSeeds.ALL;
    }
    String schedules = settings.getProperty(PREFIX + "schedules", instances ? "3" : "24");
    schedulesMin = knownSeeds.size() + Long.parseLong(schedules);
  }

  /** Returns a report on each schedule that has violated an invariant. */
  @Override
  public List<String> call() throws Exception {
    System.out.printf("explorer: schedules from -Dmetastore.seed=%d%n", firstSeed);
    Path memory = Path.of("/dev/shm");
    Path folder =
        Files.isWritable(memory)
            ? Files.createTempDirectory(memory, "metastore-explorer")
            : Files.createTempDirectory("metastore-explorer");
    List<String> reports;
    try (Lanes lanes = new Lanes(folder, lanesMax)) {
      reports = explore(lanes);
    } finally {
      FileTrees.delete(folder);
    }
    System.out.println("explorer: " + counts);
    if (counts.containsKey("acknowledged writes")
        && !counts.keySet().containsAll(List.of("elections", "commits"))) {
      throw new IllegalStateException("the probes have seen no election or no commit: " + counts);
    }
    return reports;
  }

  private List<String> explore(Lanes lanes) throws Exception {
    List<String> reports = new ArrayList<>();
    do {
      if (lanes.hasRoom() && goesOn(reports)) {
        lanes.start(plans.apply(seedOf(started++)), replayed);
      }
      for (Lanes.Ended ended : lanes.observe()) {
        if (ended.failure().isPresent()) {
          throw new IllegalStateException(
              "the explorer has failed, see " + save(ended.stage()), ended.failure().get());
        }
        finish(ended.stage()).ifPresent(reports::add);
      }
    } while (goesOn(reports) || (!lanes.isEmpty() && (keepGoing || reports.isEmpty())));
    return reports;
  }

  private long seedOf(int schedule) {
    if (schedule < knownSeeds.size()) {
      return knownSeeds.get(schedule);
    }
    return replayed.isPresent() ? firstSeed : firstSeed + schedule - knownSeeds.size();
  }

  private boolean goesOn(List<String> reports) {
    return (started < schedulesMin || elapsed().compareTo(budget) < 0)
        && (keepGoing || reports.isEmpty());
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private Optional<String> finish(Stage stage) throws IOException {
    Map<Invariant, String> violations = stage.trace.violations();
    stage.trace.count("schedules");
    stage.trace.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
    System.out.printf(
        "explorer: %d s, seed %d, %d founders, %d replicas, tempo %d, %d elections, %d commits: %s%n",
        elapsed().toSeconds(),
        stage.plan.seed(),
        stage.plan.founders(),
        stage.plan.replicas().count(),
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
    if (stage.trace.counts().containsKey(Stage.TOO_SLOW)) {
      return "no violation, but the machine is too slow for the last checks; see " + save(stage);
    }
    return replayed.isPresent() ? "all invariants hold; see " + save(stage) : "all invariants hold";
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
    report.append("run it again with -D" + PREFIX + "replay=" + file);
    report.append(stage.plan.instances().isOn() ? " -D" + PREFIX + "instances=true\n" : "\n");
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
