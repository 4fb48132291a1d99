package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pod with a disk, whose process follows the real {@link Founding}, {@link StartPolicy} and {@link
 * RecoveryOffer}. A process that ends is started again.
 */
final class ModelPod {
  /** The peer port is closed while the process is down, and while it opens its store. */
  private enum Phase {
    DOWN,
    ENTERING,
    OPENING,
    RUNNING
  }

  private static final long NEVER = Long.MAX_VALUE;

  final String address;
  final String zone;
  long listedFrom;
  // True for a release that crashes soon after it is ready.
  boolean crashes;
  // False for release 0.7.0.
  boolean takesOver = true;
  // Such pods reach only each other, and DNS hides each side from the other.
  boolean cutOff;

  // The disk.
  @Nullable ModelCluster cluster;
  long member;
  long index;
  String restored = "";
  private boolean caughtUp;
  private boolean noted;
  private List<Long> voters = List.of();
  private String keptCode = "";
  private long codeIssued;
  private long codeKept;

  // The process.
  Assessment assessment;
  boolean ready;
  private boolean crashed;
  private Founding founding;
  private Phase phase = Phase.DOWN;
  private String orderedCode = "";
  private long due;
  private long started;
  private long fitFrom = NEVER;
  private long pausedUntil;
  private long stopsAt = NEVER;
  private Runnable afterStop = () -> {};

  private final ModelSite site;
  private final RecoveryOffer offer;

  ModelPod(ModelSite site, String zone) {
    this.site = site;
    this.zone = zone;
    address = "pod" + site.nextId() + ":1";
    offer = new RecoveryOffer(site.settings.replaceAfter(), site.random::nextLong);
    assessment = new Assessment(site.settings, Duration.ofSeconds(1));
    founding = new Founding(InstanceState.getDefaultInstance(), site.settings);
    due = site.within(6);
  }

  boolean isPaused() {
    return site.now < pausedUntil;
  }

  boolean runs() {
    return phase == Phase.RUNNING && !isPaused();
  }

  boolean hasLeader() {
    return runs()
        && cluster != null
        && cluster.leader != null
        && cluster.leader.cutOff == cutOff
        && cluster.members.containsKey(member);
  }

  String code() {
    return runs() ? offer.code() : "";
  }

  void pause(int seconds) {
    if (runs()) {
      pausedUntil = site.now + (long) seconds * ModelSite.SECOND;
      offer.resume(keptCode, Duration.ofSeconds(seconds));
    }
  }

  /** Ends the process at once. The next one starts after some seconds. */
  void kill(int seconds) {
    site.log("ends: " + this);
    phase = Phase.DOWN;
    due = site.now + (long) seconds * ModelSite.SECOND;
    ready = false;
    fitFrom = NEVER;
    stopsAt = NEVER;
    pausedUntil = 0;
  }

  /** Ends the process before it can complete the archive. */
  void crash(int seconds) {
    crashed = true;
    kill(seconds);
  }

  boolean reachesArchive() {
    return !crashed && !(cutOff && site.cutsArchive);
  }

  /** Lets the process hand over its vote. */
  void stop(Runnable afterwards) {
    stopsAt = site.now + AutoCluster.HANDOVER_MAX.toSeconds() * ModelSite.SECOND;
    afterStop = afterwards;
    ready = false;
  }

  boolean stops() {
    return stopsAt != NEVER;
  }

  void delete() {
    kill(0);
    site.pods.remove(this);
    site.stale.put(address, site.within(30));
  }

  /**
   * A voter is always current. A learner needs some seconds for that. With an archive, a follower
   * may lack the last write.
   */
  void replicate(ModelCluster leading) {
    if (fitFrom == NEVER) {
      fitFrom = site.within(site.losesNothing ? site.any(List.of(4, 4, 30)) : 4);
    }
    if (leading.isVoter(this) || site.now >= fitFrom) {
      boolean lags = site.archive != null && !equals(leading.leader) && site.random.nextBoolean();
      index = leading.index - (lags ? 1 : 0);
      caughtUp = true;
    }
    learnVoters(leading);
    withdrawCode();
  }

  void learnVoters(ModelCluster leading) {
    voters = leading.members.keySet().stream().filter(leading.members::get).toList();
  }

  void tick() {
    if (isPaused()) {
      return;
    }
    if (stopsAt != NEVER) {
      if (!hasLeader()
          || site.now > stopsAt
          || verdict(MemberPolicy::allStop)
          || Objects.requireNonNull(cluster).excuses(this)) {
        announceStop();
        afterStop.run();
      }
    } else if (phase == Phase.RUNNING) {
      run();
    } else if (phase == Phase.ENTERING) {
      enter();
    } else if (site.now >= due && phase == Phase.DOWN) {
      start();
    } else if (site.now >= due) {
      phase = Phase.RUNNING;
      assessment = new Assessment(site.settings, Duration.ofSeconds(1));
      offer.resume(keptCode, ModelSite.TICK.multipliedBy(site.now - codeKept));
    }
  }

  private void announceStop() {
    if (site.archive != null
        && cluster != null
        && takesOver
        && runs()
        && reachesArchive()
        && cluster.members.containsKey(member)) {
      site.archive
          .notes(cluster)
          .add(new StopNote(member, /* term= */ 0, state().getLast(), voters));
      noted = true;
    }
  }

  /** Returns false if the member must not run yet. */
  private boolean withdrawNote() {
    if (noted && site.archive != null && cluster != null && reachesArchive()) {
      site.archive.notes(cluster).removeIf(note -> note.member() == member);
      noted = site.archive.claimed.contains(cluster.id);
    }
    return !noted;
  }

  private boolean verdict(Predicate<MemberPolicy> question) {
    return cluster != null && cluster.policy != null && question.test(cluster.policy);
  }

  private void start() {
    phase = Phase.ENTERING;
    crashed = false;
    started = site.now;
    orderedCode = site.code;
    InstanceState.Builder self = identity().setKnowsCluster(member != 0 || !restored.isEmpty());
    if (member == 0) {
      self.setName(address + "-" + site.nextId()).setOrderedCode(orderedCode);
    }
    founding = new Founding(self.build(), site.settings);
    enter();
  }

  private void enter() {
    Duration waited = ModelSite.TICK.multipliedBy(site.now - started);
    ModelArchive archive = site.archive;
    boolean restores = archive != null && archive.cluster != null && index == 0;
    Survey found = site.survey(this, founding.state().build());
    StartPolicy policy = founding.conclude(found, waited, /* mayClaim= */ !restores);
    StartPolicy.Action action = policy.decide().action();
    if (member != 0 && policy.isStranded()) {
      cluster = null;
      member = 0;
      start();
      return;
    }
    boolean begins = action == StartPolicy.Action.CLAIM || action == StartPolicy.Action.RESTORE;
    if (begins && archive != null && restores && archive.canBeRestored()) {
      index = archive.index;
      restored = "archive" + index;
      site.log("restores: " + this);
      start();
      return;
    }
    switch (action) {
      case RESUME -> {
        if (withdrawNote()) {
          open();
        }
      }
      case FOUND -> {
        site.require(
            site.pods(pod -> pod.index > index).isEmpty(), "a cluster is founded beside data");
        found();
      }
      case JOIN -> join(site.led().getFirst());
      case REFUSE -> kill(10);
      case CLAIM, RESTORE, WAIT -> {
        if (waited.compareTo(site.settings.startTimeout()) > 0) {
          kill(1);
        }
      }
    }
  }

  private void open() {
    phase = Phase.OPENING;
    noted = false;
    due = site.within(3);
  }

  private ModelCluster found() {
    member = site.nextId();
    caughtUp = true;
    ModelCluster founded = new ModelCluster(site, member, index);
    cluster = founded;
    voters = List.of(member);
    site.log("founds: " + this);
    open();
    return founded;
  }

  private void join(ModelCluster joined) {
    // Other data are set aside, and rank below each copy of this cluster's.
    index = joined.equals(cluster) ? index : Math.min(index, 1);
    cluster = joined;
    caughtUp = false;
    member = site.nextId();
    joined.members.put(member, false);
    joined.uncalled.add(member);
    site.log("joins: " + this);
    open();
  }

  private void run() {
    if (!ready && verdict(policy -> policy.isReady(member))) {
      ready = true;
      due = site.within(8);
    }
    if (ready && crashes && site.now >= due) {
      kill(site.random.nextInt(20));
    } else if (!hasLeader()) {
      lookOut();
    }
  }

  private void lookOut() {
    InstanceState self = state().build();
    Survey found = site.survey(this, self);
    if (new StartPolicy(self, false, Duration.ZERO, site.settings, found).whyStop().isPresent()) {
      kill(0);
    } else if (found.any(InstanceState::getHasLeader)) {
      withdrawCode();
    } else {
      offer.extend(ModelSite.TICK, found);
      if (!offer.code().isEmpty()) {
        codeIssued = offer.code().equals(keptCode) ? codeIssued : site.now;
        keptCode = offer.sawAll() ? offer.code() : "";
        codeKept = site.now;
      }
      if (RecoveryOffer.isOrdered(self, Stream.concat(Stream.of(self), found.states()).toList())) {
        recover(Objects.requireNonNull(cluster));
      } else if (takesOver
          && reachesArchive()
          && site.archive != null
          && site.archive.canBeRestored()) {
        takeOverIfDue(Objects.requireNonNull(cluster), site.archive, found);
      }
    }
  }

  private void takeOverIfDue(ModelCluster lost, ModelArchive archive, Survey found) {
    InstanceState self = state().build();
    Takeover.Log log = new Takeover.Log(self.getLast(), voters, voters);
    Takeover takeover = new Takeover(self, log, this::knowsAsRemoved, site.settings, found);
    ModelCluster last = Objects.requireNonNull(archive.cluster);
    ModelCluster ended = last.id > lost.id ? last : lost;
    Takeover.Evidence evidence =
        new Takeover.Evidence(
            ended.id,
            ended.equals(last) ? archive.index : 0,
            archive.notes(ended),
            archive.claimed.contains(ended.id));
    Optional<Takeover.Source> source =
        takeover.isDue() ? takeover.source(evidence, index, caughtUp) : Optional.empty();
    if (source.isEmpty()) {
      return;
    }
    boolean fromArchive = source.get() == Takeover.Source.ARCHIVE;
    index = fromArchive ? archive.index : index;
    site.require(index >= site.acknowledged, "a takeover loses an acknowledged write");
    archive.claimed.add(ended.id);
    ended.takenOver = true;
    Set<Long> replaced = replace(lost);
    if (fromArchive) {
      replaced.addAll(last.removed);
      replaced.add(last.id);
    }
  }

  private void withdrawCode() {
    offer.withdraw();
    keptCode = "";
  }

  private void recover(ModelCluster lost) {
    List<ModelPod> better = site.pods(pod -> lost.equals(pod.cluster) && pod.index > index);
    site.require(
        better.isEmpty(),
        codeIssued < lost.ledUntil
            ? "the code of an earlier outage drops writes"
            : "a recovery passes over later data");
    replace(lost);
  }

  private Set<Long> replace(ModelCluster lost) {
    kill(0);
    withdrawCode();
    restored = "";
    Set<Long> replaced = found().removed;
    replaced.addAll(lost.removed);
    replaced.add(lost.id);
    return replaced;
  }

  private InstanceState.Builder identity() {
    return InstanceState.newBuilder()
        .setName(address)
        .setAddress(address)
        .setCluster(cluster == null ? 0 : cluster.id)
        .setMember(member)
        .setNewcomer(site.archive != null && index == 0 && !caughtUp)
        .setRestored(restored);
  }

  InstanceState.Builder state() {
    return identity()
        .setHasLeader(hasLeader())
        .setFit(site.now >= fitFrom)
        .setFitMillis(Math.max(0, site.now - fitFrom) * ModelSite.TICK.toMillis())
        .setLeaving(stopsAt != NEVER)
        .setZone(zone)
        .setLast(LastEntry.newBuilder().setIndex(index))
        .setIssuedCode(offer.code())
        .setOrderedCode(orderedCode);
  }

  Optional<InstanceState> answer(InstanceState asker) {
    if (phase == Phase.ENTERING) {
      return Optional.of(founding.exchange(asker).build());
    }
    if (!runs() || cluster == null) {
      return Optional.empty();
    }
    if (equals(cluster.leader)) {
      cluster.reports.put(asker.getMember(), asker);
    }
    long id = asker.getCluster() == cluster.id ? asker.getMember() : asker.getCluster();
    return Optional.of(state().setRemoved(knowsAsRemoved(id)).build());
  }

  /** The list of removed ids is a part of the store, which a new member lacks. */
  private boolean knowsAsRemoved(long id) {
    return cluster != null && cluster.removed.contains(id) && (caughtUp || site.archive == null);
  }

  @Override
  public String toString() {
    return "%s %s member %d of %d at %d %s"
        .formatted(address, zone, member, identity().getCluster(), index, phase);
  }
}
