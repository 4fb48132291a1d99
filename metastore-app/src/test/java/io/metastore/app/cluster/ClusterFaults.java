package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.app.Releases;
import io.metastore.app.Sizes;
import io.metastore.support.rotation.Rotation;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Test of a cluster with random faults, for each storage engine and each transport. */
@Isolated // Its load takes both processors for as long as the test lasts.
abstract class ClusterFaults {
  /** Texts, separated by commas, one of which the names of the selected faults have. */
  private static final List<String> ONLY =
      List.of(System.getProperty("metastore.it.only", "").split(",", -1));

  /** Number of faults, of all kinds in turn; in a build, one of each family. */
  private static final int COUNT = Integer.getInteger("metastore.it.faults", 0);

  /** Number of families of which a build selects a fault. */
  private static final int FAMILIES_MET =
      Sizes.of("metastore.it.families", 1, FaultKinds.FAMILIES.size());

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
    List<FaultRun.Trouble> faults =
        new ArrayList<>(COUNT == 0 ? ofBuild(random) : allInTurn(random));
    if (COUNT == 0 && hasRecipes()) {
      Rotation.ofThisBuild().ifPresent(rotation -> faults.add(FailoverFault.of(rotation.number())));
    }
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

  /** Returns the faults of a rotation. */
  List<FaultRun.Trouble> of(long rotation) {
    return FaultKinds.of(rotation, engine.equals("rocksdb"));
  }

  private List<FaultRun.Trouble> ofBuild(Random random) throws InterruptedException {
    Optional<Rotation> rotation = Rotation.ofThisBuild();
    List<FaultRun.Trouble> faults = new ArrayList<>();
    if (rotation.isEmpty()) {
      for (List<FaultRun.Trouble> family : FaultKinds.FAMILIES) {
        List<FaultRun.Trouble> brief = new ArrayList<>(family);
        brief.removeAll(FaultKinds.LONG);
        faults.add(brief.get(random.nextInt(brief.size())));
      }
      Collections.shuffle(faults, random);
      return faults.subList(0, FAMILIES_MET);
    }
    long number = rotation.get().number();
    faults.addAll(of(number));
    Collections.shuffle(faults, random);
    List<FaultRun.Trouble> selected = faults.subList(0, Math.min(FAMILIES_MET, faults.size()));
    System.out.printf(
        "%s: rotation %d (%s) selects %s, repeat with CI=true and -D%s=%d%n",
        getClass().getSimpleName(),
        number,
        rotation.get().origin(),
        selected,
        Rotation.PROPERTY,
        number);
    return selected;
  }

  private static List<FaultRun.Trouble> allInTurn(Random random) {
    List<FaultRun.Trouble> faults = new ArrayList<>();
    while (faults.size() < COUNT) {
      List<FaultRun.Trouble> all = new ArrayList<>();
      FaultKinds.FAMILIES.forEach(all::addAll);
      all.addAll(FailoverFault.ALL);
      all.removeIf(fault -> ONLY.stream().noneMatch(fault.toString()::contains));
      if (all.isEmpty()) {
        throw new IllegalArgumentException("no fault has this in its name: " + ONLY);
      }
      Collections.shuffle(all, random);
      faults.addAll(all);
    }
    return faults.subList(0, COUNT);
  }
}
