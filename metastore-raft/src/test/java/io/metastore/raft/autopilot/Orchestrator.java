package io.metastore.raft.autopilot;

import io.metastore.core.message.InstanceState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Plays a container platform and its team against the real decisions of automatic membership, in
 * virtual time. A step often begins before the cluster has got over the last one. The rules:
 *
 * <ul>
 *   <li>No two clusters take writes, and none is founded while a disk has data.
 *   <li>No recovery drops a write that a disk still has.
 *   <li>A settled cluster needs no recovery after a rollout, a crashing release or a change of its
 *       size. A pause below {@code replace-after} changes no member.
 *   <li>In the end all pods are ready, and the restarts that the log advises spread the voters over
 *       the zones.
 *   <li>With kept disks and {@code min-voters}, the cluster is as safe and as available as a fixed
 *       list. It also gets through rollouts.
 *   <li>After {@link OrderlyStops} alone, new instances serve the data without a person.
 *   <li>With the automatic restore, the rules of {@link Generations} hold.
 * </ul>
 *
 * <p>The model assumes that:
 *
 * <ul>
 *   <li>Raft works as in {@link ModelCluster}, and disks as in {@link ModelPod}. The explorer and
 *       {@code InstanceDataIT} test the real ones.
 *   <li>Only generations have partitions, a survey takes no time, and a killed pod refuses
 *       connections.
 *   <li>DNS may list a deleted pod for 30 s. It may lack a new pod for 5 s, but no restored one. It
 *       lists a stopped pod, except in the second outage of a forgotten code.
 *   <li>The team orders a recovery only when most voters are deleted. It may set a code that comes
 *       too late, and never takes a code out again. It deletes all pods before a restore.
 * </ul>
 */
final class Orchestrator {
  private static final int STEPS = 8;

  private final ModelSite site;
  private final Random random;
  private final List<String> zones;

  Orchestrator(long seed) {
    this(seed, /* mayShrink= */ true);
  }

  Orchestrator(long seed, boolean mayShrink) {
    site = new ModelSite(seed, mayShrink);
    random = site.random;
    zones = random.nextBoolean() ? List.of("") : List.of("east", "west", "north");
  }

  void play() {
    add(3 + random.nextInt(3));
    for (int i = 0; i < STEPS; i++) {
      if (site.pods.isEmpty() || random.nextBoolean()) {
        settle();
        boolean harmless = step(/* settled= */ true);
        site.require(!harmless || site.await(90, site::allAreReady), "the cluster is stranded");
      } else {
        site.pass(random.nextInt(20));
        if (!site.pods.isEmpty()) {
          step(/* settled= */ false);
        }
      }
    }
    settle();
  }

  /** Stops, kills and pauses pods, which all return with their disks. Nobody helps. */
  void playWithKeptDisks() {
    int spares = site.any(List.of(0, 0, 1, 2));
    add(site.settings.voters() + spares);
    settle();
    ModelCluster cluster = site.led().getFirst();
    Map<Long, Boolean> list = Map.copyOf(cluster.members);
    int tolerated = site.settings.voters() / 2;
    long lackedMajority = site.now;
    for (int tick = 0; tick < 600 * ModelSite.SECOND; tick++) {
      if (random.nextInt(20 * ModelSite.SECOND) == 0) {
        (random.nextInt(4) == 0 ? some() : List.of(site.any(site.pods))).forEach(this::disturb);
      }
      long before = site.now;
      site.await(1, () -> site.now > before);
      if (site.pods(pod -> !pod.runs()).size() > tolerated) {
        lackedMajority = site.now;
      }
      site.require(
          site.now - Math.max(lackedMajority, cluster.ledUntil) <= 2 * ModelSite.SECOND,
          "a fixed list would take writes");
      site.require(
          site.pods(pod -> pod.index == cluster.index).size() > tolerated,
          "a fixed list would have more copies of a write");
      site.require(spares > 0 || list.equals(cluster.members), "a voter has lost its id");
    }
    site.pass(90);
    site.require(site.await(90, site::allAreReady), "the cluster is stranded");
    roll(1 + random.nextInt(3), pod -> pod.stop(pod::delete), 0);
    site.require(site.await(90, site::allAreReady), "a rollout strands the cluster");
  }

  private void disturb(ModelPod pod) {
    int seconds = random.nextInt(60);
    switch (random.nextInt(4)) {
      case 0 -> pod.kill(seconds);
      case 1 -> pod.pause(seconds);
      default -> pod.stop(() -> pod.kill(seconds));
    }
  }

  /** Takes a step. Returns true if a settled cluster must get over it by itself. */
  private boolean step(boolean settled) {
    int size = site.pods.size();
    int kind = random.nextInt(11);
    site.log("step " + kind + (settled ? " on a settled cluster" : ""));
    switch (kind) {
      case 0 -> roll(1 + random.nextInt(size), pod -> pod.stop(pod::delete), 0);
      case 1 -> {
        roll(size, ModelPod::delete, 10);
        return size >= 3;
      }
      case 2 -> rollBackCrashingRelease();
      case 3 -> scaleTo(1 + random.nextInt(7));
      case 4 -> scaleTo(1);
      case 5 -> {
        some().forEach(pod -> pod.kill(random.nextInt(60)));
        add(size < 6 ? 3 : 0);
      }
      case 6 -> pause(settled);
      case 7 -> some().forEach(this::restart);
      case 8 -> forgetCode();
      case 9 -> restore();
      default -> {
        some().forEach(ModelPod::delete);
        return false;
      }
    }
    return true;
  }

  private List<ModelPod> add(int count) {
    List<ModelPod> added =
        Stream.generate(() -> new ModelPod(site, site.any(zones))).limit(count).toList();
    added.forEach(pod -> pod.listedFrom = site.within(5));
    site.pods.addAll(added);
    return added;
  }

  private List<ModelPod> some() {
    double share = site.any(List.of(0.3, 0.6, 1.0));
    return site.pods(pod -> random.nextDouble() < share);
  }

  private void roll(int surge, Consumer<ModelPod> end, int secondsBetween) {
    List<ModelPod> old = List.copyOf(site.pods);
    for (int first = 0; first < old.size(); first += surge) {
      List<ModelPod> replaced = old.subList(first, Math.min(old.size(), first + surge));
      List<ModelPod> added = add(replaced.size());
      if (!site.await(120, () -> added.stream().allMatch(pod -> pod.ready))) {
        added.forEach(pod -> pod.stop(pod::delete));
        return;
      }
      for (ModelPod pod : replaced) {
        end.accept(pod);
        site.pass(secondsBetween);
      }
    }
  }

  private void rollBackCrashingRelease() {
    List<ModelPod> added = add(1 + random.nextInt(3));
    added.forEach(pod -> pod.crashes = true);
    site.pass(10 + random.nextInt(90));
    added.forEach(ModelPod::delete);
    site.pass(1);
  }

  private void scaleTo(int size) {
    add(Math.max(0, size - site.pods.size()));
    site.pods.stream().skip(size).forEach(pod -> pod.stop(pod::delete));
  }

  private void restart(ModelPod pod) {
    pod.stop(() -> pod.kill(random.nextInt(30)));
    site.pass(random.nextInt(3));
  }

  private void pause(boolean settled) {
    ModelCluster cluster = settled ? site.led().getFirst() : null;
    Map<Long, Boolean> before = cluster == null ? Map.of() : Map.copyOf(cluster.members);
    int seconds = 1 + random.nextInt(30);
    some().forEach(pod -> pod.pause(seconds));
    if (cluster != null && seconds < site.settings.replaceAfter().toSeconds()) {
      site.pass(seconds + 5);
      site.require(before.equals(cluster.members), "a short pause has changed the members");
    }
  }

  /**
   * The outage ends while the issuer of the code is away, and the issuer is first after the next.
   */
  private void forgetCode() {
    ModelPod issuer = site.any(site.pods);
    List<ModelPod> others = site.pods(pod -> !pod.equals(issuer));
    others.forEach(pod -> pod.kill(20));
    site.pass(19);
    String code = issuer.code();
    issuer.kill(20);
    if (site.await(15, () -> !site.led().isEmpty())) {
      site.code = code;
      site.pass(2);
      others.forEach(pod -> pod.kill(50));
      if (!code.isEmpty() && random.nextBoolean()) {
        others.forEach(pod -> pod.listedFrom = site.now + 45L * ModelSite.SECOND);
        site.pass(45);
      }
    }
  }

  private void restore() {
    List.copyOf(site.pods).forEach(ModelPod::delete);
    site.pass(1 + random.nextInt(60));
    String backup = "backup" + site.nextId();
    for (ModelPod pod : add(1 + random.nextInt(3))) {
      pod.restored = backup;
      pod.index = 1;
      pod.listedFrom = 0;
    }
    add(random.nextInt(4));
  }

  /** Does what the logs advise, and checks the end. */
  private void settle() {
    for (int attempt = 0; attempt < 3 && !site.await(150, site::allAreReady); attempt++) {
      help();
    }
    site.pass(75);
    if (!site.allAreReady()) {
      help();
      site.pass(150);
    }
    site.require(site.allAreReady(), "the advice in the log does not help");
    ModelCluster cluster = site.led().getFirst();
    List<ModelPod> voters = site.pods(cluster::isVoter);
    int wanted = Math.min(site.pods.size(), site.settings.voters());
    site.require(voters.size() >= wanted, "voters are missing");
    Optional<Long> crowded =
        Optional.ofNullable(cluster.policy).flatMap(MemberPolicy::crowdedVoter);
    if (cluster.voters() > voters.size()) {
      add(cluster.voters() - voters.size());
      settle();
    } else if (crowded.isPresent()) {
      site.pods(pod -> pod.member == crowded.get()).forEach(this::restart);
      settle();
    } else {
      site.require(zonesOf(voters) == zonesOf(site.pods), "a zone has no vote");
    }
  }

  private static long zonesOf(List<ModelPod> pods) {
    return pods.stream().map(pod -> pod.zone).distinct().count();
  }

  private void help() {
    List<InstanceState> running =
        site.pods(ModelPod::runs).stream().map(pod -> pod.state().build()).toList();
    Matcher code = Pattern.compile("r[0-9a-f]{16}").matcher(RecoveryOffer.advice(running));
    if (code.find()) {
      site.log("the team orders a recovery");
      site.code = code.group();
      site.any(random.nextBoolean() ? add(1) : site.pods).kill(1);
    } else if (RecoveryOffer.advice(running).contains("restore a backup")) {
      site.require(site.pods(pod -> pod.index > 0).isEmpty(), "the advice drops data");
      restore();
    } else {
      site.log("the team restarts all pods");
      site.pods.forEach(pod -> pod.kill(1));
      add(Math.max(0, 3 - site.pods.size()));
    }
  }
}
