package io.metastore.app.cluster;

import io.grpc.StatusRuntimeException;
import io.metastore.support.TestThread;
import io.metastore.support.history.Action;
import java.io.File;
import java.io.RandomAccessFile;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The phases in which a member changes its log and its store. A phase has only one member if it
 * can, because then no other member makes up for a loss.
 */
record PowerStorePhases(PowerCluster cluster) {
  private static final String VICTIM = PowerCluster.VICTIM;
  private static final List<String> OTHERS = List.of("n2", "n3");

  /** Puts of a MiB that fill a segment of the log. */
  private static final int SEGMENT_PUTS = 17;

  private static final int BULK_KEYS = 10;

  void firstStart() throws Exception {
    cluster.create(1);
    cluster.arm();
    cluster.launch();
    cluster.cut();
  }

  /** The killed process may leave writes that its successor reads, but that are not on the disk. */
  void restart() throws Exception {
    startWriting(1);
    requestFlush(VICTIM);
    cluster.processes().process(VICTIM).kill();
    cluster.arm();
    cluster.launch();
    cluster.cut();
  }

  void writes() throws Exception {
    startWriting(3);
    cluster.arm();
    cluster.cut();
  }

  void flush() throws Exception {
    startWriting(1);
    flushUntilCut();
  }

  void purge() throws Exception {
    startWriting(1);
    fillSegments(VICTIM, 2);
    flushUntilCut();
  }

  /** The victim returns with a log and a store, after the others have purged what it lacks. */
  void installation() throws Exception {
    startWriting(3);
    cluster.processes().stop(VICTIM);
    fillSegments(OTHERS.getFirst(), 1);
    for (String name : OTHERS) {
      // With less than three quarters of a small disk free, little log is kept for an absent
      // member.
      cluster.disk(name).run("fallocate --length=120M \"$MOUNT/filler\"");
    }
    for (String name : OTHERS) {
      cluster.await(name + " has the whole log", cluster.client(name)::serves);
      String group = list(name, "data/log").findFirst().orElseThrow().getName();
      List<File> closed =
          list(name, "data/log/" + group + "/current")
              .filter(file -> file.getName().matches("log_\\d+-\\d+"))
              .toList();
      cluster.await(
          "a purge of the log",
          () -> {
            requestFlush(name);
            return closed.stream().noneMatch(File::exists);
          });
    }
    cluster.arm();
    cluster.launch();
    cluster.cut();
  }

  /** The final check reads the damaged block, so it waits until a repair has succeeded. */
  void repair() throws Exception {
    cluster.create(3);
    cluster.start();
    for (int i = 0; i < BULK_KEYS; i++) {
      cluster.load().put(cluster.client(VICTIM), "bulk/" + i, 100_000);
    }
    cluster.processes().stop(VICTIM);
    try (RandomAccessFile file = new RandomAccessFile(largestFile(), "rws")) {
      file.seek(file.length() / 2);
      file.writeLong(-1);
    }
    cluster.arm();
    cluster.start();
    cluster.write();
    cluster.await(
        "a read of the damaged block",
        () -> {
          cluster
              .client(VICTIM)
              .run("bulk/" + cluster.random().nextInt(BULK_KEYS), new Action.Get());
          return cluster.processes().process(VICTIM).errors().contains("is damaged");
        });
    cluster.cut();
  }

  private File largestFile() {
    return list(VICTIM, "data/store").max(Comparator.comparingLong(File::length)).orElseThrow();
  }

  private Stream<File> list(String name, String folder) {
    return Stream.of(
        Objects.requireNonNull(cluster.disk(name).outside(folder).toFile().listFiles()));
  }

  private void startWriting(int members) throws Exception {
    cluster.create(members);
    cluster.start();
    // Each store gets a blob file.
    cluster.load().put(cluster.client(VICTIM), "large", 10_000);
    cluster.write();
  }

  /** Lets the log grow but not the store, by transactions whose comparison fails. */
  private void fillSegments(String name, int segments) throws Exception {
    Action swap =
        new Action.CompareAndSwap(Optional.of("other"), PowerLoad.value(cluster.random(), 1 << 20));
    for (int i = 0; i < segments * SEGMENT_PUTS; i++) {
      cluster.await(
          "a transaction", () -> cluster.client(name).run("absent", swap).isAcknowledged());
    }
  }

  private void flushUntilCut() throws Exception {
    cluster.arm();
    Thread flushes =
        TestThread.start(
            () -> {
              while (!Thread.currentThread().isInterrupted()) {
                requestFlush(VICTIM);
              }
            });
    try {
      cluster.await("the point of the cut", cluster::isHeld);
    } finally {
      flushes.interrupt();
      flushes.join();
    }
    cluster.cut();
  }

  /** All members flush after a compaction that has removed something. */
  private void requestFlush(String name) {
    MemberClient client = cluster.client(name);
    client.run("overwritten", new Action.Put("1"));
    client.run("overwritten", new Action.Put("2"));
    try {
      client.revision().ifPresent(client::compact);
    } catch (StatusRuntimeException e) {
      System.out.println("not compacted: " + e.getStatus().getCode());
    }
  }
}
