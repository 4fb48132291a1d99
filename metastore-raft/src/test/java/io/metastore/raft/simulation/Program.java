package io.metastore.raft.simulation;

import io.metastore.raft.simulation.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Requests and faults of a simulation. Immutable. */
record Program(List<Step> steps) {
  private static final List<Kind> FAULTS =
      List.of(Kind.CRASH, Kind.STOP, Kind.ISOLATE, Kind.PAUSE, Kind.ELECT);

  private static final int CLIENTS_MAX = 4;
  private static final int KEYS_MAX = 3;
  private static final int REQUESTS_MAX = 24;
  private static final int FAULTS_MAX = 4;

  /** Faults are spread over the time of a lock. */
  private static final int LOCK_MILLIS = 2500;

  Program {
    steps = List.copyOf(steps);
  }

  /** Returns the program of a seed. */
  static Program of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int clients = 1 + random.nextInt(CLIENTS_MAX);
    int keys = 1 + random.nextInt(KEYS_MAX);
    boolean locks = random.nextInt(4) == 0;
    boolean bursts = random.nextInt(8) == 0;
    boolean watches = random.nextInt(4) == 0;
    List<Step> steps = new ArrayList<>();
    int requests = 1 + random.nextInt(1 + random.nextInt(REQUESTS_MAX));
    for (int i = 0; i < requests; i++) {
      Kind kind = request(random, locks, bursts, watches);
      int pause = random.nextInt(4) == 0 ? random.nextInt(kind == Kind.LOCK ? 500 : 20) : 0;
      steps.add(
          new Step(
              i,
              kind,
              random.nextInt(clients),
              random.nextInt(Cluster.SIZE),
              random.nextInt(keys),
              pause));
    }
    int faults = random.nextBoolean() ? 0 : 1 + random.nextInt(FAULTS_MAX);
    for (int i = 0; i < faults; i++) {
      Kind kind = FAULTS.get(random.nextInt(FAULTS.size()));
      steps.add(
          new Step(
              requests + i,
              kind,
              Step.NATURE,
              random.nextInt(Cluster.SIZE),
              random.nextInt(1 + requests / 2),
              locks ? random.nextInt(LOCK_MILLIS) : 0));
    }
    int replacements = random.nextInt(8) == 0 ? 1 + random.nextInt(2) : 0;
    for (int i = 0; i < replacements; i++) {
      int member = random.nextInt(Cluster.SIZE);
      steps.add(new Step(steps.size(), Kind.REPLACE, Step.OPERATOR, member, 0, random.nextInt(20)));
    }
    return new Program(steps);
  }

  private static Kind request(
      SplittableRandom random, boolean locks, boolean bursts, boolean watches) {
    int lot = random.nextInt(100);
    if (locks && lot < 40) {
      return Kind.LOCK;
    }
    if (bursts && lot < 55) {
      return lot % 2 == 0 ? Kind.PUTS : Kind.LARGE_PUT;
    }
    if (watches && lot >= 80) {
      return Kind.WATCH;
    }
    return switch (lot % 8) {
      case 0, 1, 2 -> Kind.PUT;
      case 3 -> Kind.GET;
      case 4 -> Kind.GETS;
      case 5 -> Kind.LOOK;
      case 6 -> Kind.DELETE;
      default -> Kind.SWAP;
    };
  }

  /** Returns the steps of a client. */
  List<Step> of(int client) {
    return steps.stream().filter(step -> step.client() == client).toList();
  }

  /** Returns the program without some of its steps. */
  Program without(int from, int to) {
    List<Step> left = new ArrayList<>(steps);
    left.subList(from, to).clear();
    return new Program(left);
  }

  /** Returns the program with another step in the place of one. */
  Program with(int at, Step step) {
    List<Step> changed = new ArrayList<>(steps);
    changed.set(at, step);
    return new Program(changed);
  }

  boolean has(Kind kind) {
    return steps.stream().anyMatch(step -> step.kind() == kind);
  }

  @Override
  public String toString() {
    return steps.stream().map(Step::toString).collect(Collectors.joining("\n"));
  }
}
