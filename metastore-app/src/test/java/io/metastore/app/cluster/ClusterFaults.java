package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.app.Releases;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Test of a cluster with faults, for each storage engine and each transport. */
@Isolated // Its load takes both processors for as long as the test lasts.
abstract class ClusterFaults {
  /** Pattern for the names of the kinds that run in place of {@link #usual}. */
  private static final Optional<Pattern> ONLY =
      Optional.ofNullable(System.getProperty("metastore.faults.only")).map(Pattern::compile);

  /** Number of times that each fault runs. */
  private static final int ROUNDS = Integer.getInteger("metastore.faults.rounds", 1);

  @TempDir private Path folder;

  private final String engine;
  private final boolean tls;
  private final String transport;
  private boolean failed;

  /**
   * Creates a test.
   *
   * @param tls true if the members use TLS, unless the property {@code metastore.it.tls} says
   *     otherwise
   * @param transport transport between the members, unless {@code metastore.it.transport} names one
   */
  ClusterFaults(String engine, boolean tls, String transport) {
    this.transport = System.getProperty("metastore.it.transport", transport);
    this.engine = engine;
    this.tls = Boolean.parseBoolean(System.getProperty("metastore.it.tls", String.valueOf(tls)));
  }

  @TestFactory
  Stream<DynamicTest> noFaultLosesDoublesOrReordersAWrite() throws Exception {
    if (hasRecipes()) {
      Releases.require(Releases.PREVIOUS);
    }
    Random random = Seed.random(getClass().getSimpleName());
    String[] flags = {
      "--storage=" + engine,
      "--peer-transport=" + transport,
      "--heartbeat-interval=50",
      "--election-timeout=500"
    };
    List<FaultRun.Trouble> faults = selected(random);
    if (hasReplica() && faults.size() > 1) {
      faults.add(ReplicaFault.WITH_LEADER);
    }
    ProcessCluster cluster =
        tls
            ? ProcessCluster.start(
                folder, PeerCertificates.create(folder.resolve("certificates")), flags)
            : ProcessCluster.start(folder, flags);
    FaultRun run = new FaultRun(cluster, random, hasRecipes());
    return faults.stream()
        .map(fault -> DynamicTest.dynamicTest(fault.toString(), () -> check(run, fault)))
        .onClose(cluster::close);
  }

  private void check(FaultRun run, FaultRun.Trouble fault) throws Exception {
    Optional<String> impossible = fault.impossible(run.cluster());
    assumeTrue(impossible.isEmpty(), () -> impossible.orElse(""));
    assumeFalse(failed, "the cluster has not come out of an earlier fault");
    failed = true;
    if (hasReplica() && !run.cluster().hasReplica()) {
      new Membership(run.cluster()).begin(run.cluster().leader(), ProcessCluster.REPLICA);
      run.cluster()
          .await("the replica serves", run.cluster().client(ProcessCluster.REPLICA)::serves);
    }
    run.run(engine + " " + transport + " " + fault, fault);
    failed = false;
  }

  /** Returns true if clients of the recipes take part. They do not depend on the engine. */
  private boolean hasRecipes() {
    return engine.equals("memory") && transport.equals("builtin");
  }

  /** Returns true if the cluster has a replica. Only one run has it, to save time. */
  private boolean hasReplica() {
    return engine.equals("rocksdb");
  }

  /** Returns the faults of every build. A fault that has shown a bug belongs here. */
  abstract List<FaultRun.Trouble> usual();

  private List<FaultRun.Trouble> selected(Random random) {
    List<FaultRun.Trouble> kinds = ONLY.map(ClusterFaults::matching).orElseGet(this::usual);
    assertFalse(kinds.isEmpty(), () -> "no fault has this in its name: " + ONLY.orElseThrow());
    List<FaultRun.Trouble> faults = new ArrayList<>();
    Collections.nCopies(ROUNDS, kinds).forEach(faults::addAll);
    Collections.shuffle(faults, random);
    return faults;
  }

  private static List<FaultRun.Trouble> matching(Pattern name) {
    return FaultKinds.ALL.stream().filter(fault -> name.matcher(fault.toString()).find()).toList();
  }
}
