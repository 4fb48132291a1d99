package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Incompressible;
import io.metastore.support.history.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Faults of a member's disk. The member must end by itself and log the reason, and the others must
 * continue to serve. When the disk works again, the member must return with all its data.
 */
enum DiskFault implements FaultRun.Trouble {
  /** The leader's disk is almost full. */
  FULL_DISK {
    @Override
    public Optional<String> impossible(ProcessCluster cluster) {
      return cluster.disk().isPresent()
          ? Optional.empty()
          : Optional.of("a file system of its own needs root, and unshare and nsenter");
    }

    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String member = ProcessCluster.SMALL_DISK;
      SmallDisk disk = run.cluster().disk().orElseThrow();
      run.cluster().moveLeader(member);
      endsByItself(run, load, member, disk::fill);
      disk.free();
      run.cluster().launch(member);
    }
  },
  /** On another member, existing files can be written, but no files can be created. */
  READ_ONLY_DIRECTORY {
    @Override
    public Optional<String> impossible(ProcessCluster cluster) throws Exception {
      Path directory = cluster.data(cluster.names().getFirst());
      return immutable(directory, true) && immutable(directory, false)
          ? Optional.empty()
          : Optional.of("a directory made read-only needs root, chattr, and ext4 or the like");
    }

    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      List<String> names = new ArrayList<>(run.cluster().names());
      // The file system does not support this attribute.
      names.remove(ProcessCluster.SMALL_DISK);
      String member = names.get(run.random().nextInt(names.size()));
      Path segments = segments(run.cluster().data(member).resolve("log"));
      assertTrue(immutable(segments, true));
      try {
        endsByItself(run, load, member, () -> {});
      } finally {
        assertTrue(immutable(segments, false));
      }
      run.cluster().launch(member);
    }
  };

  private static final int BALLAST_BYTES = 500_000;

  /** Writes until a member ends. Runs {@code renewal} before each write to keep up the fault. */
  private static void endsByItself(FaultRun run, ClientLoad load, String member, Runnable renewal)
      throws Exception {
    ProcessCluster cluster = run.cluster();
    List<String> others = new ArrayList<>(cluster.names());
    others.remove(member);
    // The log has preallocated space.
    String ballast = Incompressible.text(BALLAST_BYTES);
    cluster.await(
        member + " ends",
        () -> {
          renewal.run();
          var _ = cluster.client(others.getFirst()).run("ballast", new Action.Put(ballast));
          return !cluster.process(member).isAlive();
        });
    assertNotEquals(0, cluster.process(member).exitCode());
    String errors = cluster.process(member).errors();
    assertTrue(errors.contains("stopped name=" + member + " outcome="), errors);
    System.out.println(errors.lines().filter(line -> line.contains(" ERROR ")).toList());
    load.awaitProgress(others, 4);
  }

  private static Path segments(Path log) throws IOException {
    try (Stream<Path> files = Files.walk(log)) {
      return files
          .filter(file -> file.getFileName().toString().equals("current"))
          .findFirst()
          .orElseThrow();
    }
  }

  private static boolean immutable(Path directory, boolean on) throws Exception {
    try {
      return new ProcessBuilder("chattr", on ? "+i" : "-i", directory.toString()).start().waitFor()
          == 0;
    } catch (IOException e) {
      // The command does not exist.
      return false;
    }
  }
}
