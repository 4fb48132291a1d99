package io.metastore.raft.explorer;

import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

/**
 * Runs several schedules at a time, each in a lane with its own folder and ports. A further
 * schedule begins only while the machine keeps up, so a busy machine runs one at a time.
 *
 * <p>For one thread.
 */
final class Lanes implements AutoCloseable {
  /** The first schedule loads the classes, and nothing is known about the machine yet. */
  private static final int FIRST_TEMPO = 3;

  private static final int TEMPO_MAX = 4;

  /** Weight of the latest measurement. A busy machine also has fast moments. */
  private static final double WEIGHT = 0.1;

  /** Number of samples of the machine's speed between two starts. They take half a second. */
  private static final int SAMPLES = 12;

  /** Schedule that has ended, and the failure of the explorer itself, if there was one. */
  record Ended(Stage stage, Optional<Throwable> failure) {}

  private record Lane(Path folder, List<Integer> ports) {}

  private final Backups backups;
  private final Slowness slowness = new Slowness();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final BlockingQueue<Ended> ended = new LinkedBlockingQueue<>();
  private final Queue<Lane> free = new ArrayDeque<>();
  private final Map<Stage, Lane> running = new HashMap<>();
  // Moving average of the factor by which the machine is too slow.
  private double factor = FIRST_TEMPO;

  /** Creates the lanes in a folder. */
  Lanes(Path folder, int lanesMax) throws Exception {
    this.backups = Backups.create(folder);
    for (int i = 0; i < lanesMax; i++) {
      List<Integer> ports = Stream.generate(FreePorts::next).limit(Cluster.PORTS).toList();
      free.add(new Lane(folder.resolve("lane-" + i), ports));
    }
  }

  boolean hasRoom() {
    return running.isEmpty() || (!free.isEmpty() && tempo() == 1 && slowness.factor() == 1);
  }

  private int tempo() {
    return Math.min(TEMPO_MAX, (int) Math.round(factor));
  }

  boolean isEmpty() {
    return running.isEmpty();
  }

  /** Starts a schedule. There must be room for it. */
  void start(Plan plan, Optional<List<String>> replayed) {
    Stage stage = new Stage(plan, tempo(), replayed);
    Lane lane = free.remove();
    running.put(stage, lane);
    threads.execute(() -> ended.add(new Ended(stage, run(stage, lane))));
  }

  private Optional<Throwable> run(Stage stage, Lane lane) {
    try {
      Schedule.run(stage, lane.folder(), lane.ports(), backups);
      return Optional.empty();
    } catch (Exception | Error e) {
      return Optional.of(e);
    }
  }

  /** Measures the machine for a moment, and returns the schedules that have ended. */
  List<Ended> observe() throws InterruptedException {
    slowness.reset();
    // On a virtual thread, which waits behind the frames of all schedules.
    try (Tasks sampling = new Tasks()) {
      sampling.fork(() -> slowness.sample(SAMPLES)).join();
    }
    factor += WEIGHT * (Math.min(slowness.factor(), 2 * TEMPO_MAX) - factor);
    List<Ended> done = new ArrayList<>();
    ended.drainTo(done);
    for (Ended one : done) {
      free.add(running.remove(one.stage()));
    }
    return done;
  }

  /** Cancels the schedules that still run, and waits for their ends. */
  @Override
  public void close() {
    running.keySet().forEach(Stage::cancel);
    threads.close();
  }
}
