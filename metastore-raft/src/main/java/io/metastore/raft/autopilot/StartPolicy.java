package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.raft.join.ClusterDiscovery;
import io.metastore.raft.options.ClusterEntry;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Pure function from an instance's directory, its settings and a survey to its next step. A
 * starting instance follows it, and a running one starts again if it must not resume. The static
 * methods have the rules for a member with a fixed list. Immutable.
 *
 * @param self what the instance tells others; it has the ids in the directory
 * @param superseded true if the instance has heard that a recovery has replaced its cluster
 * @param waited time since the start
 */
record StartPolicy(
    InstanceState self, boolean superseded, Duration waited, AutoCluster settings, Survey found) {
  /** Longer than an instance keeps its port closed while it opens a restored store. */
  static final Duration RESTORE_WAIT = Duration.ofSeconds(15);

  /** Stands for the hash of a backup, in an instance that has restored the archive by itself. */
  static final String AUTOMATIC = "automatic";

  /** Step of an instance. */
  enum Action {
    /** Run as the member that the directory belongs to. */
    RESUME,
    /** Ask one of the {@link #contacts} for a place as a new member. */
    JOIN,
    /** Announce the founding in the next survey; see {@link Founding}. */
    CLAIM,
    /** Begin a cluster, which is empty or has the restored data. */
    FOUND,
    /** Restore the archive. If it has no data, wait. */
    RESTORE,
    /** Give up an automatic restore, and take back the data that were set aside for it. */
    UNDO,
    WAIT,
    REFUSE
  }

  /**
   * Next step of an instance.
   *
   * @param reason why the instance does not run; empty if it may
   */
  record Decision(Action action, String reason) {}

  /** Returns true if a member with a list keeps its ids. A blank founder may have wrong ones. */
  static boolean resumesListed(ClusterEntry way, boolean blankFounder) {
    return !(blankFounder && way.foundsProvisionally());
  }

  /** Returns the step of a member with a list whose join requests have given it no place. */
  static Action stepOfListed(ClusterEntry way, ClusterDiscovery.Round round) {
    if (!round.postponed() && round.refused()) {
      return Action.REFUSE;
    }
    // Safe even if a cluster exists: only all listed members together found one.
    return !round.postponed() && way.may(ClusterEntry.Right.FOUND) ? Action.FOUND : Action.WAIT;
  }

  Decision decide() {
    if (found.any(this::goesBeforeTheRestore)) {
      return new Decision(Action.UNDO, "an instance with data has returned");
    }
    Optional<String> conflict = Survey.hasData(self) ? conflictOfMember() : conflictOfRestore();
    if (conflict.isPresent()) {
      return new Decision(Action.REFUSE, conflict.get());
    }
    if (found.hasOnlyOtherTokens()) {
      return new Decision(
          Action.REFUSE,
          "no instance at the cluster's addresses has the token of this one: " + found.unclear());
    }
    if (!contacts().isEmpty()) {
      return found
          .rivalOf(contacts().getFirst().getCluster())
          .map(rival -> new Decision(Action.WAIT, Survey.rivalry(rival)))
          .orElse(new Decision(Action.JOIN, "it has no place in the cluster"));
    }
    if (Survey.hasData(self)) {
      // Without a leader even a removed member runs, because a recovery may need its data.
      return superseded || found.supersedes(self.getCluster())
          ? new Decision(
              Action.WAIT, "a recovery has replaced its cluster, and " + adviceOfReplaced())
          : new Decision(Action.RESUME, "");
    }
    return obstacleToFounding()
        .map(obstacle -> new Decision(Action.WAIT, obstacle))
        .orElseGet(this::stepToFound);
  }

  /** A member without a code has not waited for a leader yet, so its cluster may go on. */
  private boolean goesBeforeTheRestore(InstanceState other) {
    if (self.getRestored().equals(AUTOMATIC)) {
      return Survey.hasData(other) || (isRestored(other) && !other.getRestored().equals(AUTOMATIC));
    }
    return Survey.hasData(other)
        && other.getCluster() == self.getFormerCluster()
        && other.getIssuedCode().isEmpty();
  }

  /**
   * Returns true if the running members of a sealed cluster should count as empty. That is never
   * unsafe, but a cluster that was only scaled down waits for its voters.
   */
  boolean mayYield() {
    long count = all().stream().map(InstanceState::getName).distinct().count();
    return found.missing().isEmpty()
        && found.unclear().isEmpty()
        && count >= Math.max(2, Math.max(settings.founders(), settings.minVoters()))
        // An operator is about to restore another backup.
        && all().stream().noneMatch(StartPolicy::isRestored)
        && all().stream()
            .filter(Survey::hasData)
            .allMatch(
                one -> one.getCluster() == self.getCluster() && !one.getIssuedCode().isEmpty());
  }

  private Decision stepToFound() {
    if (mayOnlyRestore()) {
      return new Decision(Action.RESTORE, "it is about to restore the archive");
    }
    return self.getClaimantsList().contains(self.getName())
        ? new Decision(Action.FOUND, "")
        : new Decision(Action.CLAIM, "it is about to found the cluster");
  }

  /**
   * Returns true for a member that has never had a whole copy, and finds nobody to get one from. It
   * has never voted, so it can give up its id, which would keep all from restoring the archive.
   */
  boolean isStranded() {
    return self.getNewcomer()
        && !self.getHasLeader()
        && !found.any(
            other ->
                other.getCluster() == self.getCluster()
                    && (other.getHasLeader() || !other.getNewcomer()));
  }

  /** Returns the members that can give this instance a place; none if it has one. */
  List<InstanceState> contacts() {
    return found
        .states()
        .filter(InstanceState::getHasLeader)
        .filter(other -> Survey.hasData(self) ? hasDropped(other) : acceptsDataOf(other))
        .toList();
  }

  private boolean hasDropped(InstanceState other) {
    return other.getRemoved() || (superseded && other.getCluster() != self.getCluster());
  }

  /** Returns why a running instance must stop and start again; empty if it goes on. */
  Optional<String> whyStop() {
    if (found.supersedes(self.getCluster())) {
      return Optional.of("a recovery has replaced its cluster");
    }
    if (!contacts().isEmpty()) {
      return Optional.of("it was removed from the cluster");
    }
    // The code shows that it has waited for a leader.
    if (isStranded() && !self.getIssuedCode().isEmpty()) {
      return Optional.of("its cluster has vanished before this instance had a copy of the data");
    }
    // An only voter needs no consent to lead, so two can begin at once. The weaker one gives way.
    Comparator<InstanceState> weight =
        Comparator.comparingInt(InstanceState::getVoters)
            .thenComparingLong(one -> one.getLast().getIndex())
            .thenComparing(InstanceState::getAddress);
    return found
        .states()
        .filter(other -> self.getVoters() == 1 && other.getHasLeader())
        .filter(other -> Survey.areRivals(self, other) && weight.compare(other, self) > 0)
        .findFirst()
        .flatMap(stronger -> conflictOfMember());
  }

  private Optional<String> conflictOfMember() {
    boolean alone =
        contacts().isEmpty() && !found.any(other -> other.getCluster() == self.getCluster());
    return found
        .conflictWithCopy(self.getMember())
        .or(() -> found.rivalOf(self.getCluster()).filter(rival -> alone).map(Survey::rivalry));
  }

  /** A restored instance gives up its data only for a cluster that began with the same. */
  private boolean acceptsDataOf(InstanceState other) {
    return !isRestored(self) || self.getRestored().equals(other.getRestored());
  }

  private Optional<String> conflictOfRestore() {
    return found.any(other -> Survey.hasData(other) && acceptsDataOf(other))
        ? Optional.empty()
        : found.states().filter(InstanceState::getHasLeader).findFirst().map(Survey::rivalry);
  }

  private Optional<String> obstacleToFounding() {
    List<InstanceState> all = all();
    List<InstanceState> restored = all.stream().filter(StartPolicy::isRestored).toList();
    // The memory of a lost cluster is no obstacle to the restore that replaces it.
    boolean restores = isRestored(self) || all.stream().allMatch(InstanceState::getNewcomer);
    if (restores ? found.any(Survey::hasData) : remembersCluster()) {
      return Optional.of(whyNotBesideData(restored));
    }
    if (restored.stream().map(InstanceState::getRestored).distinct().count() > 1) {
      return Optional.of(
          "the instances were restored from different backups: restore all from the same one");
    }
    if (restored.isEmpty() && settings.joinOnly() && !self.getNewcomer()) {
      return Optional.of("it has the setting join-only, and has found no cluster");
    }
    if (!found.unclear().isEmpty()) {
      return Optional.of("a cluster may run at " + found.unclear() + ", so none is founded");
    }
    long count = all.stream().map(InstanceState::getName).distinct().count();
    if (restored.isEmpty() && count < settings.founders()) {
      return Optional.of(
          "%d of the %d instances that found a cluster have met"
              .formatted(count, settings.founders()));
    }
    if (mayMissData() || (!restored.isEmpty() && mayMissRestore())) {
      return Optional.of(
          "the instances at %s do not run and may have data, so no cluster is founded yet: start them, or take them out of DNS and the list of addresses"
              .formatted(found.missing()));
    }
    Stream<InstanceState> candidates =
        restored.isEmpty()
            ? all.stream()
                .filter(one -> !one.getJoinOnly() || one.getNewcomer())
                .sorted(
                    Comparator.comparing(InstanceState::getJoinOnly)
                        .thenComparing(InstanceState::getName))
            : restored.stream().sorted(Comparator.comparing(InstanceState::getName));
    return Stream.concat(
            all.stream().flatMap(instance -> instance.getClaimantsList().stream()),
            candidates.map(InstanceState::getName).limit(1))
        .filter(name -> !name.equals(self.getName()))
        .findFirst()
        .map(name -> "instance " + name + " is to found the cluster");
  }

  private boolean mayOnlyRestore() {
    return !isRestored(self) && (settings.joinOnly() || remembersCluster());
  }

  private boolean remembersCluster() {
    return all().stream().anyMatch(InstanceState::getKnowsCluster);
  }

  private String whyNotBesideData(List<InstanceState> restored) {
    if (found.any(Survey::hasData)) {
      return advice()
          + (restored.isEmpty()
              ? ""
              : ". To use the backup instead, stop all instances with other data");
    }
    return restored.isEmpty()
        ? "an instance has had data, so no empty cluster is founded: start the instances with the data, or restart all with empty directories"
        : "a restored instance is to found the cluster";
  }

  /**
   * Each address behind a shared name is an instance. A typed list may have spare entries: ports of
   * this machine, and fewer other machines than could have founded a cluster. No entry counts as
   * spare for a restore of the archive by instances that know of a cluster.
   */
  private boolean mayMissData() {
    long machines =
        found.missing().stream().filter(at -> !host(at).equals(host(self.getAddress()))).count();
    return !settings.addresses().containsAll(found.missing())
        || (mayOnlyRestore() && !found.missing().isEmpty())
        || (settings.founders() > 1 && machines >= settings.founders());
  }

  private boolean mayMissRestore() {
    Duration max = Collections.min(List.of(RESTORE_WAIT, settings.startTimeout().dividedBy(2)));
    return !found.missing().isEmpty() && waited.compareTo(max) < 0;
  }

  private static String host(String address) {
    return address.substring(0, address.lastIndexOf(':'));
  }

  /** Returns true for an instance with a restored directory on which no cluster has run yet. */
  static boolean isRestored(InstanceState instance) {
    return !Survey.hasData(instance) && !instance.getRestored().isEmpty();
  }

  private List<InstanceState> all() {
    return Stream.concat(Stream.of(self), found.states()).toList();
  }

  private String adviceOfReplaced() {
    return found.any(other -> Survey.hasData(other) && other.getCluster() != self.getCluster())
        ? advice()
        : "this disk may have writes that the archive lacks. Start the instances of the new cluster, or empty this directory. To go on with this disk instead, delete the archive's folder .epochs, and start once without the automatic restore";
  }

  private String advice() {
    return RecoveryOffer.advice(all());
  }
}
