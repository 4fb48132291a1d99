package io.metastore.raft.autopilot;

import io.metastore.core.message.InstanceState;
import io.metastore.core.message.Seal;
import io.metastore.raft.autopilot.Assessment.Contact;
import io.metastore.raft.autopilot.Assessment.Sighting;
import io.metastore.raft.autopilot.MemberPolicy.Move;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Raft without messages, for the {@link Orchestrator}. There is a leader while most voters run. The
 * leader acknowledges one write in each tick unless it is sealed, and makes the changes of the real
 * {@link MemberPolicy}. The changes that are due take no time, so no pod fails between two of them.
 */
final class ModelCluster {
  final long id;
  // True for a voter.
  final Map<Long, Boolean> members = new TreeMap<>();
  final Set<Long> uncalled = new HashSet<>();
  // Has the ids of members, and of the clusters that recoveries have replaced.
  final Set<Long> removed = new HashSet<>();
  final Map<Long, InstanceState> reports = new HashMap<>();
  @Nullable ModelPod leader;
  @Nullable MemberPolicy policy;
  long index;
  long ledUntil;
  long term;
  boolean hasRun;
  Seal seal = Seal.getDefaultInstance();
  List<Long> ancestors = List.of();
  // Null without a leader or an archive.
  @Nullable ModelLeader sealer;
  // True if a restore has replaced this cluster without a seal, and if a member could not know
  // that.
  boolean fenced;
  boolean unaware;
  private final ModelSite site;

  ModelCluster(ModelSite site, long index) {
    this.site = site;
    this.index = index;
    id = site.nextId();
    site.clusters.add(this);
  }

  boolean isVoter(ModelPod pod) {
    return members.getOrDefault(pod.member, false);
  }

  boolean excuses(ModelPod pod) {
    return leader != null && leader.assessment.excused().contains(pod.member);
  }

  boolean keepsMajority() {
    return policy != null && policy.keepsMajority(answering());
  }

  List<Long> awaitingSeal() {
    return policy == null ? List.of() : policy.awaitingSeal(answering());
  }

  private Map<Long, InstanceState> answering() {
    Map<Long, InstanceState> answering = new HashMap<>(reports);
    answering.keySet().removeIf(id -> !members.containsKey(id) || contact(id) != Contact.ANSWERS);
    return answering;
  }

  int voters() {
    return Collections.frequency(members.values(), true);
  }

  void tick() {
    List<ModelPod> running = site.pods(pod -> pod.runs() && members.containsKey(pod.member));
    boolean side =
        2 * running.stream().filter(pod -> pod.cutOff && isVoter(pod)).count() > voters();
    List<ModelPod> present = running.stream().filter(pod -> pod.cutOff == side).toList();
    List<ModelPod> voting = present.stream().filter(this::isVoter).toList();
    if (2 * voting.size() <= voters() || (leader != null && !voting.contains(leader))) {
      elect(null);
    } else if (leader == null && site.now - ledUntil > ModelSite.SECOND) {
      elect(site.any(voting));
    }
    ModelPod leading = leader;
    if (leading == null) {
      return;
    }
    ledUntil = site.now;
    if (!seal.getSealed()) {
      write();
    }
    for (ModelPod pod : present) {
      uncalled.remove(pod.member);
      pod.replicate(this);
      reports.put(pod.member, pod.state().build());
    }
    steer(leading, ModelSite.TICK);
  }

  private void write() {
    index++;
    site.require(
        site.archive == null || id >= site.writer || unaware, "an older cluster takes writes");
    site.require(!site.losesNothing || index > site.acknowledged, "an acknowledged write is lost");
    site.writer = Math.max(site.writer, id);
    site.acknowledged = index;
  }

  private void steer(ModelPod leading, Duration passed) {
    List<Sighting> all = new ArrayList<>();
    members.forEach(
        (member, voter) ->
            all.add(new Sighting(member, voter, false, contact(member), reports.get(member))));
    policy = leading.assessment.add(all, leading.member, passed).orElse(null);
    Optional<Move> move = Optional.ofNullable(policy).flatMap(MemberPolicy::next);
    move.ifPresent(this::change);
    if (move.isPresent() && leading.equals(leader)) {
      steer(leading, Duration.ZERO);
    }
  }

  private void elect(@Nullable ModelPod next) {
    if (leader == null && next == null) {
      return;
    }
    term++;
    sealer =
        next == null || site.archive == null
            ? null
            : new ModelLeader(site, site.archive, this, next);
    leader = next;
    policy = null;
    reports.clear();
    site.pods(pod -> members.containsKey(pod.member))
        .forEach(pod -> pod.assessment.reset(next != null && !pod.equals(next)));
  }

  private Contact contact(long member) {
    if (uncalled.contains(member)) {
      return Contact.UNCALLED;
    }
    Optional<ModelPod> pod = find(member);
    boolean side = Objects.requireNonNull(leader).cutOff;
    if (pod.filter(one -> one.isPaused() || one.cutOff != side).isPresent()) {
      return Contact.SILENT;
    }
    return pod.filter(ModelPod::runs).isPresent() ? Contact.ANSWERS : Contact.ENDED;
  }

  private Optional<ModelPod> find(long member) {
    return site.pods(pod -> pod.member == member).stream().findFirst();
  }

  private void change(Move move) {
    site.log(move + " in " + members);
    switch (move.measure()) {
      case PROMOTE -> members.put(move.member(), true);
      case MAKE_LEADER -> elect(find(move.member()).orElseThrow());
      case EXCUSE -> Objects.requireNonNull(leader).assessment.excuse(move.member());
      case REMOVE -> {
        boolean voted = Boolean.TRUE.equals(members.remove(move.member()));
        // By default, a single voter that has never had company may hand over to a successor.
        boolean handsOver = site.settings.minVoters() == 0 && voters() == 1;
        site.require(
            !voted || handsOver || voters() >= site.votersMin, "fewer voters than min-voters");
        removed.add(move.member());
      }
    }
  }
}
