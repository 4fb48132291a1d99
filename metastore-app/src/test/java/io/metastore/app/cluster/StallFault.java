package io.metastore.app.cluster;

import io.grpc.StatusRuntimeException;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.support.TestThread;
import io.metastore.support.history.Action;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Faults of a disk that neither writes nor fails. The member must say so and give up the
 * leadership, and the others must continue to serve. When the disk works again, so must the member.
 */
record StallFault(Length length, String disk, boolean leader) implements FaultRun.Trouble {
  /** Length of a stall. */
  enum Length {
    /** 0.2 s, which the member need not notice. */
    BRIEF,
    /** Some seconds after the member has noticed it. */
    STALLED,
    /** The same, from the moment at which the member writes the configuration as a new leader. */
    ELECTED,
    /** The disk never works again, and somebody ends the member. */
    DEAD
  }

  /** Member that has no disk of its own. */
  private static final String MEMBER = "n1";

  /** Length of the stall after the member has noticed it. */
  private static final int SECONDS = Integer.getInteger("metastore.it.stall", 2);

  private static final long BRIEF_MILLIS = 200;

  /** Ends within a long stall, unless it is renewed. A short one says nothing on a busy machine. */
  private static final long TTL_SECONDS = SECONDS >= 20 ? SECONDS / 2 : 600;

  /** Returns the faults of each length: of the log and the store, at the leader and a follower. */
  static List<FaultRun.Trouble> all() {
    List<FaultRun.Trouble> faults = new ArrayList<>();
    for (Length length : List.of(Length.BRIEF, Length.STALLED, Length.DEAD)) {
      for (String disk : List.of("log", "store")) {
        faults.add(new StallFault(length, disk, true));
        faults.add(new StallFault(length, disk, false));
      }
    }
    faults.add(new StallFault(Length.ELECTED, "log", true));
    return faults;
  }

  @Override
  public String toString() {
    return length + "_" + disk.toUpperCase(Locale.ROOT) + (leader ? "_OF_LEADER" : "_OF_FOLLOWER");
  }

  @Override
  public Optional<String> impossible(ProcessCluster cluster) {
    return DiskShim.impossible();
  }

  @Override
  public void prepare(FaultRun run) throws Exception {
    // The compaction below must have something to remove, or the store is not flushed.
    for (String value : List.of("old", "new")) {
      run.cluster()
          .await(
              "a write",
              () ->
                  run.cluster()
                      .client(MEMBER)
                      .run("stall", new Action.Put(value))
                      .isAcknowledged());
    }
  }

  @Override
  public void happen(FaultRun run, ClientLoad load) throws Exception {
    ProcessCluster cluster = run.cluster();
    Path data = cluster.data(MEMBER);
    DiskShim shim = DiskShim.build(data.resolveSibling("shim"));
    cluster.kill(MEMBER);
    cluster.launch(MEMBER, shim.environment());
    load.awaitProgress(cluster.names(), 4);
    cluster.moveLeader(leader && length != Length.ELECTED ? MEMBER : "n2");
    load.awaitProgress(cluster.names(), 4);
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
    MemberClient holder = cluster.client("n2");
    long lease = Await.answer("a lease", () -> holder.leases().leaseGrant(grant)).getID();
    if (length == Length.ELECTED) {
      stallAtElection(cluster, shim);
    } else {
      shim.stall(data.resolve(disk).toString());
    }
    Thread flush = TestThread.start(() -> flush(cluster, run.revisionBefore()));
    if (length == Length.BRIEF) {
      TimeUnit.MILLISECONDS.sleep(BRIEF_MILLIS);
    } else {
      cluster.await("the disk stalls", () -> readiness(cluster).contains("disk of the " + disk));
      cluster.await("another leader", () -> !cluster.leader().equals(MEMBER));
      run.awaitOthersServed(load, MEMBER);
      cluster.await(
          "a lease outlives the stall",
          () -> holder.renews(lease) && stalledSeconds(cluster) >= SECONDS);
    }
    end(cluster, shim);
    cluster.await("the disk works again", () -> readiness(cluster).equals("ok\n"));
    flush.join();
    // The member logs this after it has changed its readiness.
    cluster.await(
        "the end of each stall is logged",
        () -> lines(cluster, "disk works again") == lines(cluster, "disk stalls"));
  }

  private static long lines(ProcessCluster cluster, String text) throws IOException {
    return cluster.process(MEMBER).errors().lines().filter(line -> line.contains(text)).count();
  }

  private static void stallAtElection(ProcessCluster cluster, DiskShim shim) throws Exception {
    try (Stream<Path> files = Files.walk(cluster.data(MEMBER).resolve("log"))) {
      shim.stall(
          files.filter(file -> file.endsWith("raft-meta.conf")).findAny().orElseThrow().toString());
    }
    cluster.await(
        "the disk stalls at an election",
        () -> {
          MemberClient leader = cluster.client(cluster.leader());
          cluster.client(MEMBER).leadership().ifPresent(member -> leader.moveLeader(member.self()));
          return readiness(cluster).contains("disk of the log");
        });
  }

  private void end(ProcessCluster cluster, DiskShim shim) throws Exception {
    if (length == Length.DEAD) {
      cluster.kill(MEMBER);
      shim.release();
      cluster.launch(MEMBER);
    } else {
      shim.release();
    }
  }

  /** Makes the member write to its store, by a compaction. */
  private static void flush(ProcessCluster cluster, long revision) {
    try {
      cluster.client(MEMBER).compact(revision);
    } catch (StatusRuntimeException e) {
      System.out.println("compaction on a stalled disk: " + e.getStatus());
    }
  }

  private static long stalledSeconds(ProcessCluster cluster) throws Exception {
    String[] words = readiness(cluster).split(" has stalled for ", 2);
    return words.length < 2 ? 0 : Long.parseLong(words[1].split(" ", 2)[0]);
  }

  /** Returns the answer of the member to a question about its disks. */
  private static String readiness(ProcessCluster cluster) throws Exception {
    URI uri =
        URI.create("http://127.0.0.1:" + cluster.process(MEMBER).clientPort() + "/readyz/disk");
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
      boolean ready = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      try (InputStream body = ready ? connection.getInputStream() : connection.getErrorStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      return e.toString(); // The member is starting.
    }
  }
}
