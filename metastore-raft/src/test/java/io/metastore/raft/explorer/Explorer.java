package io.metastore.raft.explorer;

import io.metastore.raft.paths.SpecialPaths;
import java.util.List;

/**
 * The explorer as a program, which exits with 1 if an invariant is violated. {@link ExplorerIT}
 * takes the same system properties:
 *
 * <pre>
 *   metastore.seed                  seed of the first schedule; leaves out the {@link KnownSeeds}
 *   metastore.explorer.schedules    number of schedules with consecutive seeds; 36, with instances 3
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
public final class Explorer {
  private Explorer() {}

  /** Explores, and prints the report on the first violation. */
  public static void main(String[] arguments) throws Exception {
    List<String> reports = new ProbedClasses(SpecialPaths.NONE).explore(System.getProperties());
    reports.stream().findFirst().ifPresent(System.out::println);
    System.exit(reports.isEmpty() ? 0 : 1);
  }
}
