package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.Epoch;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pod with a disk, whose process follows the real {@link Founding}, {@link StartPolicy}, {@link
 * EpochRules} and {@link RecoveryOffer}. A process that ends is started again.
 */
final class ModelPod {
  /** The peer port is closed while the process is down, and while it opens its store. */
  private enum Phase {
    DOWN,
    ENTERING,
    OPENING,
    RUNNING
  }

  /** Member whose data are set aside for a restore. */
  private record Former(ModelCluster cluster, long member, long index, boolean caughtUp) {}

  /** Restore of some data, which become those of the next cluster. */
  private record Restore(Epoch base, EpochRules.Data data, ModelCluster next) {}

  /** Ends the step of a process that has ended. */
  private static final class Ended extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static final long NEVER = Long.MAX_VALUE;

  final String address;
  final String zone;
  long listedFrom;
  // True for a release that crashes soon after it is ready.
  boolean crashes;
  // Until then, the pod sees an empty folder instead of the archive.
  long mountedFrom;
  final List<Epoch> belowMountPoint = new ArrayList<>();
  // Such pods reach only each other, and DNS hides each side from the other.
  boolean cutOff;

  // The disk.
  @Nullable ModelCluster cluster;
  long member;
  long index;
  String restored = "";
  private boolean caughtUp;
  Epoch known = Epoch.getDefaultInstance();
  private boolean hadData;
  private @Nullable Former former;
  private @Nullable Restore provisional;
  private String keptCode = "";
  private long codeIssued;
  private long codeKept;

  // The process.
  Assessment assessment;
  boolean ready;
  // Counts the processes.
  int life;
  private boolean yields;
  private boolean waitsForArchive;
  private long answered;
  private long readDue;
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
    life++;
    yields = false;
    phase = Phase.DOWN;
    due = site.now + (long) seconds * ModelSite.SECOND;
    ready = false;
    fitFrom = NEVER;
    stopsAt = NEVER;
    pausedUntil = 0;
  }

  /** Lets time pass between two steps of a process, which may end meanwhile. */
  void betweenSteps(int process) {
    site.delay();
    if (process == life && site.crashesBetweenSteps && site.random.nextInt(30) == 0) {
      kill(site.random.nextInt(20));
    }
    if (process != life) {
      throw new Ended();
    }
  }

  /** Lets the process hand over its vote. */
  void stop(Runnable afterwards) {
    stopsAt = site.now + AutoCluster.HANDOVER_MAX.toSeconds() * ModelSite.SECOND;
    afterStop = afterwards;
    answered = site.now;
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
    withdrawCode();
  }

  void tick() {
    try {
      if (!isPaused() && site.pods.contains(this)) {
        step();
      }
      if (runs() && cluster != null && equals(cluster.leader) && cluster.sealer != null) {
        cluster.sealer.tick();
      }
    } catch (Ended e) {
      site.log("the step has ended with its process: " + this);
    }
  }

  private void step() {
    if (stopsAt != NEVER) {
      if (mayGo()) {
        afterStop.run();
      }
    } else if (waitsForArchive) {
      return;
    } else if (phase == Phase.RUNNING) {
      run();
    } else if (phase == Phase.ENTERING) {
      enter();
    } else if (site.now >= due && phase == Phase.DOWN) {
      start();
    } else if (site.now >= due) {
      phase = Phase.RUNNING;
      provisional = null;
      former = null;
      Objects.requireNonNull(cluster).hasRun = true;
      assessment = new Assessment(site.settings, Duration.ofSeconds(1));
      offer.resume(keptCode, ModelSite.TICK.multipliedBy(site.now - codeKept));
    }
  }

  private boolean mayGo() {
    if (!hasLeader()) {
      return site.archive == null || !runs() || site.now - answered > 5 * ModelSite.SECOND;
    }
    answered = site.now;
    ModelCluster led = Objects.requireNonNull(cluster);
    if (led.sealer == null) {
      return site.now > stopsAt || verdict(MemberPolicy::allStop) || led.excuses(this);
    }
    return led.excuses(this)
        || led.sealer.released.contains(member)
        || (site.now > stopsAt && led.keepsMajority());
  }

  private boolean verdict(Predicate<MemberPolicy> question) {
    return cluster != null && cluster.policy != null && question.test(cluster.policy);
  }

  /** Takes back an automatic restore on which no member has run, and finds a place. */
  private void start() {
    if (provisional != null) {
      provisional = null;
      restored = "";
      cluster = null;
      member = 0;
      index = 0;
      caughtUp = false;
    }
    if (former != null) {
      cluster = former.cluster();
      member = former.member();
      index = former.index();
      caughtUp = former.caughtUp();
      former = null;
    }
    findPlace();
  }

  /** Begins anew with what the directory holds now. */
  private void findPlace() {
    phase = Phase.ENTERING;
    started = site.now;
    orderedCode = site.code;
    InstanceState.Builder self =
        identity().setKnowsCluster(hadData || member != 0 || !restored.isEmpty());
    if (member == 0) {
      self.setName(address + "-" + site.nextId()).setOrderedCode(orderedCode);
    }
    founding = new Founding(self.build(), site.settings);
    if (site.archive != null && cluster != null && readEpoch(site.archive, cluster)) {
      setAside();
    } else {
      enter();
    }
  }

  /** Returns true if the member counts as empty from now on. */
  private boolean readEpoch(ModelArchive archive, ModelCluster own) {
    boolean led =
        site.survey(this, founding.state().build())
            .any(one -> one.getHasLeader() && (one.getCluster() == own.id || one.getRemoved()));
    if (!led || EpochRules.isReplaced(known, own.id)) {
      phase = Phase.OPENING;
      Optional<Epoch> last = call(() -> new EpochRules(archive.seenBy(this), own.id).renew());
      known = last.filter(epoch -> epoch.getNumber() > 0).orElse(known);
      own.unaware |= own.fenced && own.hasRun && !EpochRules.isReplaced(known, own.id);
      phase = Phase.ENTERING;
    }
    if (EpochRules.isReplaced(known, own.id)) {
      founding.supersede();
    } else if (yields && !led && EpochRules.isExpendable(known, own.id)) {
      former = new Former(own, member, index, caughtUp);
    }
    yields = false;
    return former != null || known.getEndedList().contains(own.id);
  }

  private void setAside() {
    site.log("counts as empty: " + this);
    hadData = true;
    cluster = null;
    member = 0;
    index = 0;
    caughtUp = false;
    findPlace();
  }

  /** Returns empty after a failure. */
  private <T> Optional<T> call(Callable<T> steps) {
    waitsForArchive = true;
    try {
      return Optional.of(steps.call());
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      return Optional.empty();
    } finally {
      waitsForArchive = false;
    }
  }

  /** Returns the last epoch and the newest data; empty if they allow no restore now. */
  private Optional<Map.Entry<Epoch, EpochRules.Data>> source(ModelArchive archive)
      throws IOException {
    EpochRules.Archive seen = archive.seenBy(this);
    Epoch last = seen.last();
    Optional<EpochRules.Data> newest = seen.newest();
    return newest
        .filter(data -> archive.isSilent() && EpochRules.isWhole(last, data))
        .map(data -> Map.entry(last, data));
  }

  private void enter() {
    Duration waited = ModelSite.TICK.multipliedBy(site.now - started);
    ModelArchive archive = site.archive;
    boolean restores = archive != null && archive.newest().isPresent() && index == 0;
    Survey found = site.survey(this, founding.state().build());
    StartPolicy policy = founding.conclude(found, waited, /* mayClaim= */ !restores);
    StartPolicy.Action action = policy.decide().action();
    if (member != 0 && policy.isStranded()) {
      setAside();
      return;
    }
    boolean begins = action == StartPolicy.Action.CLAIM || action == StartPolicy.Action.RESTORE;
    if (begins && archive != null && restores && restore(archive)) {
      return;
    }
    switch (action) {
      case RESUME -> open();
      case FOUND -> {
        if (archive != null && provisional != null) {
          claim(archive, provisional, found);
          return;
        }
        site.require(
            site.pods(pod -> pod.index > index).isEmpty(), "a cluster is founded beside data");
        found(new ModelCluster(site, index));
      }
      case JOIN -> join(site.cluster(policy.contacts().getFirst().getCluster()));
      case UNDO -> start();
      case REFUSE -> kill(10);
      case CLAIM, RESTORE, WAIT -> {
        if (waited.compareTo(site.settings.startTimeout()) > 0) {
          kill(1);
        }
      }
    }
  }

  private boolean restore(ModelArchive archive) {
    if (site.now < readDue) {
      return false;
    }
    readDue = site.within(4);
    var source = call(() -> source(archive)).flatMap(found -> found).orElse(null);
    if (source == null) {
      return false;
    }
    index = source.getValue().index();
    ModelCluster parent = site.cluster(source.getValue().cluster());
    ModelCluster next = new ModelCluster(site, index);
    next.ancestors = Stream.concat(Stream.of(parent.id), parent.ancestors.stream()).toList();
    next.removed.addAll(parent.removed);
    next.removed.addAll(List.of(parent.id, source.getKey().getCluster()));
    provisional = new Restore(source.getKey(), source.getValue(), next);
    restored = StartPolicy.AUTOMATIC;
    site.log("restores: " + this);
    findPlace();
    return true;
  }

  private void claim(ModelArchive archive, Restore restore, Survey found) {
    EpochRules rules = new EpochRules(archive.seenBy(this), restore.next().id);
    Optional<Boolean> won = call(() -> rules.claim(restore.base(), restore.data()));
    if (won.isEmpty()) {
      return;
    } else if (!won.get()) {
      start();
      return;
    }
    site.require(
        !site.losesNothing || index >= site.acknowledged, "a restore loses an acknowledged write");
    site.require(!found.any(Survey::hasData), "a restore replaces a disk that answers");
    for (ModelPod pod :
        site.pods(pod -> pod.phase == Phase.RUNNING || pod.phase == Phase.OPENING)) {
      if (pod.cluster != null && archive.last().getFencedList().contains(pod.cluster.id)) {
        pod.cluster.unaware = true;
      }
    }
    archive.last().getFencedList().forEach(id -> site.cluster(id).fenced = true);
    restored = "";
    found(restore.next());
    site.onClaim.accept(this);
  }

  private void open() {
    phase = Phase.OPENING;
    due = site.within(3);
  }

  private ModelCluster found(ModelCluster founded) {
    member = site.nextId();
    caughtUp = true;
    founded.members.put(member, true);
    cluster = founded;
    site.log("founds: " + this);
    open();
    return founded;
  }

  private void join(ModelCluster joined) {
    former = null;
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
      } else if (site.archive != null && !offer.code().isEmpty() && site.now >= readDue) {
        readDue = site.within(4);
        ModelArchive archive = site.archive;
        var _ = call(() -> yieldIfDue(archive, found));
      }
    }
  }

  private boolean yieldIfDue(ModelArchive archive, Survey found) throws IOException {
    InstanceState self = state().build();
    Epoch last = archive.seenBy(this).last();
    known = last.getNumber() > 0 ? last : known;
    boolean due =
        EpochRules.isExpendable(last, self.getCluster())
            && new StartPolicy(self, false, Duration.ZERO, site.settings, found).mayYield()
            && source(archive).isPresent();
    if (!stops() && (due || EpochRules.isReplaced(last, self.getCluster()))) {
      kill(0);
      yields = due;
    }
    return due;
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

  private void replace(ModelCluster lost) {
    kill(0);
    withdrawCode();
    restored = "";
    Set<Long> replaced = found(new ModelCluster(site, index)).removed;
    replaced.addAll(lost.removed);
    replaced.add(lost.id);
  }

  private InstanceState.Builder identity() {
    return InstanceState.newBuilder()
        .setName(address)
        .setAddress(address)
        .setCluster(cluster == null ? 0 : cluster.id)
        .setMember(member)
        .setNewcomer(site.archive != null && index == 0 && !caughtUp)
        .setFormerCluster(former == null ? 0 : former.cluster().id)
        .setRestored(restored);
  }

  InstanceState.Builder state() {
    return identity()
        .setHasLeader(hasLeader())
        .setFit(site.now >= fitFrom)
        .setFitMillis(Math.max(0, site.now - fitFrom) * ModelSite.TICK.toMillis())
        .setLeaving(stopsAt != NEVER)
        .setOverdue(site.now > stopsAt)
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
