package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.file.ClosedFolders;
import io.metastore.core.message.Epoch;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.RecoveryState;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.autopilot.StartPolicy.Action;
import io.metastore.raft.autopilot.StartPolicy.Decision;
import io.metastore.raft.bootstrap.StartingDirectory;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.format.FormatMigration;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.offline.FoundingLog;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Way of a starting instance to its identity. It takes surveys, and carries out the decisions of
 * {@link StartPolicy}. Unless it resumes at once, it answers surveys on its peer port meanwhile.
 *
 * <p>Belongs to the thread that starts the member; the port's threads only answer.
 */
public final class Entrance {
  static final Duration PAUSE = Duration.ofMillis(200);

  private final NodeOptions options;
  private final AutoCluster settings;
  private final LocalPeer stranger;
  private final Path path;
  private final StateFile file;
  private final QuorumRecovery recovery;
  private final @Nullable ArchiveRecovery archive;
  // Random, so that no two clusters or members have one id.
  private final long newId = new SecureRandom().nextLong() | 1;
  private final OtherInstances others;

  /**
   * Creates the entrance.
   *
   * @param stranger the instance's end of connections, without ids
   * @param archive restores a lost cluster; null to found an empty one
   */
  public Entrance(
      NodeOptions options, AutoCluster settings, LocalPeer stranger, @Nullable BackupPlan archive) {
    path = options.member().dataDirectory();
    file = new StateFile(path);
    recovery = new QuorumRecovery(options, settings, file);
    this.archive = archive == null ? null : new ArchiveRecovery(options, archive, file);
    this.options = options;
    this.settings = settings;
    this.stranger = stranger;
    others = new OtherInstances(options, settings, stranger, newId);
    stranger.keys().setToken(settings.token());
  }

  /**
   * Returns the instance's identity. The data directory then has this identity, or none. Blocks.
   *
   * @param step what the last run in this process has asked for
   * @throws StartException if the instance is refused, or gets no place in time
   */
  public DataDirectory.Identity identity(NextStep step)
      throws StartException, InterruptedException {
    InstanceAddress.sharedName(settings).ifPresent(stranger.routes()::setCertifiedName);
    try {
      SetAside.resume(path);
      FormatMigration.run(options);
      recovery.undo();
      if (archive == null) {
        file.update(RecoveryState.Builder::clearEpoch);
      } else {
        archive.undoIfInterrupted();
      }
      Optional<DataDirectory.Identity> place = findPlace(step);
      while (place.isEmpty()) {
        place = findPlace(NextStep.START);
      }
      return place.get();
    } catch (IOException e) {
      throw NodeStorage.refusal(path, e);
    }
  }

  /** Returns the identity; empty if the directory has changed, so that all is decided anew. */
  private Optional<DataDirectory.Identity> findPlace(NextStep step)
      throws IOException, StartException, InterruptedException {
    DataDirectory.Identity stored = MemberIdentity.stored(options).orElse(null);
    DataDirectory.Identity own = stored == null ? founder() : stored;
    StartingDirectory.requireUsable(options, own);
    if (archive != null && stored == null && !SetAside.folders(path).isEmpty()) {
      // The last epoch shows whether the data that are set aside still count.
      var _ = archive.renew(own.clusterId());
    }
    InstanceState self = describe(stored);
    if (!self.getNewcomer()) {
      ClusterNote.NEWCOMER.delete(path);
    }
    Founding founding = new Founding(self, settings);
    if (Survey.hasData(self)) {
      Survey found = others.survey(founding);
      Epoch last = lastEpoch(own.clusterId(), found);
      if (EpochRules.isReplaced(last, own.clusterId())) {
        founding.supersede();
      }
      StartPolicy policy = founding.conclude(found, Duration.ZERO);
      if (policy.isStranded() || last.getEndedList().contains(own.clusterId())) {
        new Copies(options).setAside(own);
        return Optional.empty();
      }
      if (decide(policy).action() == Action.RESUME) {
        return found.any(InstanceState::getHasLeader)
            ? Optional.of(own)
            : resume(step, own, founding);
      }
    }
    Optional<DataDirectory.Identity> place = awaitPlace(founding, own);
    // A restored cluster that never runs must not run later, in an outage that hides its successor.
    if (place.isPresent() && !self.getRestored().equals(StartPolicy.AUTOMATIC)) {
      recovery.confirm();
      return Optional.of(moveIn(self, stored, place.get()));
    }
    return place;
  }

  /** A member that finds its leader needs no archive, because that leader watches the epochs. */
  private Epoch lastEpoch(long cluster, Survey found) throws IOException, InterruptedException {
    Epoch known = file.read().getEpoch();
    boolean led =
        found.any(one -> one.getHasLeader() && (one.getCluster() == cluster || one.getRemoved()));
    return archive == null || (led && !EpochRules.isReplaced(known, cluster))
        ? known
        : archive.renew(cluster);
  }

  /** Takes the step of a member whose cluster has no leader. */
  private Optional<DataDirectory.Identity> resume(
      NextStep step, DataDirectory.Identity own, Founding founding)
      throws IOException, StartException, InterruptedException {
    if (step == NextStep.YIELD
        && EpochRules.isExpendable(file.read().getEpoch(), own.clusterId())) {
      recovery.setAside(own);
      return Optional.empty();
    }
    if (step == NextStep.RECOVER) {
      recovery.run(own);
      if (others.survey(founding).any(InstanceState::getHasLeader)) {
        // The voters have returned meanwhile.
        recovery.undo();
        return Optional.empty();
      }
    }
    return MemberIdentity.stored(options);
  }

  private DataDirectory.Identity moveIn(
      InstanceState self, DataDirectory.@Nullable Identity stored, DataDirectory.Identity found)
      throws IOException, StartException {
    DataDirectory.Identity place = found;
    if (stored != null && !place.equals(stored)) {
      new Copies(options).passOn(stored, place);
    } else if (StartPolicy.isRestored(self)) {
      // All restores of one backup have one id, and the epochs may know an earlier one as replaced.
      place =
          new DataDirectory.Identity(
              newId, found.memberId(), found.name(), found.storage(), found.founders(), false);
      try (DataDirectory directory = DataDirectory.open(path, options.member().log(), found)) {
        FoundingLog.move(directory, place);
      }
    }
    if (StartPolicy.isRestored(self)) {
      ClusterNote.RESTORED.write(path, place.clusterId(), self.getRestored());
    }
    if (self.getNewcomer() && place.founders().isEmpty()) {
      Copies.markNewcomer(ClosedFolders.createNamed(path), place);
    }
    return place;
  }

  /** Returns the hash of the backup in a restored directory on which no cluster has run yet. */
  static Optional<String> unusedRestore(Path directory) throws StartException {
    boolean neverRan =
        DataDirectory.owner(directory).filter(owner -> owner.founders().size() == 1).isPresent()
            && !DataDirectory.hasCommitted(directory);
    return neverRan ? ClusterNote.RESTORED.read(directory) : Optional.empty();
  }

  private InstanceState describe(DataDirectory.@Nullable Identity stored)
      throws IOException, StartException {
    RecoveryState state = file.read();
    Path former = SetAside.folder(path, state.getFormerMember());
    InstanceState.Builder self =
        InstanceState.newBuilder()
            .setName(options.member().name())
            .setAddress(address())
            .setJoinOnly(settings.joinOnly())
            .setNewcomer(archive != null && !new Copies(options).mayHaveWholeCopy(state.getEpoch()))
            .setRestored(
                state.getProvisional() && stored != null
                    ? StartPolicy.AUTOMATIC
                    : unusedRestore(path).orElse(""))
            .setFormerCluster(
                state.getFormerMember() == 0
                    ? 0
                    : DataDirectory.owner(former).orElseThrow().clusterId())
            .setKnowsCluster(stored != null || !SetAside.folders(path).isEmpty());
    // A member brings its recovery code only when it runs, and can show the end of its log.
    return stored == null || !self.getRestored().isEmpty()
        ? self.setOrderedCode(settings.recoveryCode().orElse("")).build()
        : self.setCluster(stored.clusterId()).setMember(stored.memberId()).build();
  }

  private static Decision decide(StartPolicy policy) throws StartException {
    Decision next = policy.decide();
    if (next.action() == Action.REFUSE) {
      throw new StartException(next.reason());
    }
    return next;
  }

  /**
   * Returns the identity with which the instance may run; empty as for {@link #findPlace}.
   *
   * @param own its identity unless it joins a cluster
   */
  @SuppressWarnings("try") // The port is only kept open.
  private Optional<DataDirectory.Identity> awaitPlace(Founding founding, DataDirectory.Identity own)
      throws IOException, StartException, InterruptedException {
    WaitLog log = new WaitLog(own.name());
    long began = System.nanoTime();
    boolean restores = archive != null && !DataDirectory.holdsMember(path);
    // The archive comes before the claim. It may take long, and a claim outlives its instance.
    boolean mayClaim = !restores;
    try (PeerListener port = others.listen(own.name(), founding)) {
      while (true) {
        Survey found = others.survey(founding);
        StartPolicy policy =
            founding.conclude(found, Duration.ofNanos(System.nanoTime() - began), mayClaim);
        Decision next = decide(policy);

        String obstacle = next.reason();
        if (next.action() == Action.RESUME || next.action() == Action.FOUND) {
          try {
            return claims(policy, own) ? Optional.of(own) : undo();
          } catch (IOException e) {
            obstacle =
                "the epoch of the restored cluster cannot be created: " + FileErrors.describe(e);
          }
        } else if (next.action() == Action.UNDO) {
          return undo();
        }
        if (next.action() != Action.CLAIM) {
          mayClaim = !restores;
        }
        boolean begins = next.action() == Action.CLAIM || next.action() == Action.RESTORE;
        if (begins && !mayClaim && archive != null) {
          archive.requireData(next.action() == Action.RESTORE);
          Optional<String> refusal = archive.attempt();
          if (DataDirectory.holdsMember(path)) {
            return Optional.empty();
          }
          mayClaim = refusal.isEmpty();
          obstacle = refusal.orElse(obstacle);
        }
        if (next.action() == Action.JOIN) {
          InstanceState contact = anyOf(policy.contacts());
          Optional<String> refusal = others.enrol(contact);
          if (refusal.isEmpty()) {
            return Optional.of(identityIn(contact.getCluster(), Map.of()));
          }
          obstacle = refusal.get();
        }
        if (policy.waited().compareTo(settings.startTimeout()) > 0) {
          throw StartException.unavailable(
              "instance %s got into no cluster at %s within %d s: %s"
                  .formatted(
                      own.name(),
                      settings.addresses(),
                      settings.startTimeout().toSeconds(),
                      obstacle));
        }
        log.report(obstacle, found);
        TaskScope.pause(PAUSE.toNanos());
      }
    }
  }

  private boolean claims(StartPolicy policy, DataDirectory.Identity own) throws IOException {
    return archive == null
        || !policy.self().getRestored().equals(StartPolicy.AUTOMATIC)
        || archive.claim(own.clusterId());
  }

  private Optional<DataDirectory.Identity> undo() throws IOException, StartException {
    recovery.undo();
    return Optional.empty();
  }

  /** Returns a random one, so that no bad member is in the way. */
  private static InstanceState anyOf(List<InstanceState> contacts) {
    return contacts.get(ThreadLocalRandom.current().nextInt(contacts.size()));
  }

  private DataDirectory.Identity founder() {
    return identityIn(MemberIds.clusterId(List.of(newId)), Map.of(newId, address()));
  }

  private DataDirectory.Identity identityIn(long cluster, Map<Long, String> founders) {
    String engine = options.engine().provider().name();
    return new DataDirectory.Identity(
        cluster, newId, options.member().name(), engine, founders, founders.isEmpty());
  }

  private String address() {
    return PeerUrls.address(options.member().advertisePeerUrls());
  }
}
