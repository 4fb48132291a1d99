package io.metastore.app.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * One power cut, in the life of a new cluster.
 *
 * @param point one of the phase's points
 * @param commitsJournal true if changes of names survive without a sync
 * @param seed seed of the load
 */
record PowerCut(
    PowerPhase phase, String point, String fileSystem, boolean commitsJournal, long seed) {
  /** Returns the cuts at a point: on each file system, without and with a commit of the journal. */
  static List<PowerCut> at(PowerPhase phase, String point, long seed) {
    return Stream.of(false, true)
        .flatMap(
            commits ->
                LoopDisk.FILE_SYSTEMS.stream()
                    .map(
                        system ->
                            new PowerCut(phase, point, system, commits, seed + point.hashCode())))
        .toList();
  }

  /**
   * Returns the cut of every build. It comes at the end of the phase, where the most must be on the
   * disk. If a client has been told of its success there, names must be on the disk too, so the
   * journal is lost. Elsewhere the danger is a new name for a file without its content.
   */
  static PowerCut usual(PowerPhase phase, String system, long seed) {
    String point = phase.points().getLast();
    return new PowerCut(
        phase, point, system, !point.equals(PowerPhase.END), seed + point.hashCode());
  }

  /** Runs the phase, the cut and the checks in an empty folder. */
  void run(Path folder) throws Exception {
    try (PowerCluster cluster = new PowerCluster(folder, this)) {
      try {
        phase.run(cluster);
        cluster.check();
      } catch (Exception | AssertionError e) {
        System.out.println("--- " + this + "\n" + cluster.report());
        throw e;
      }
    }
  }

  @Override
  public String toString() {
    return "%s on %s, journal %s: %s"
        .formatted(phase, fileSystem, commitsJournal ? "kept" : "lost", point);
  }
}
