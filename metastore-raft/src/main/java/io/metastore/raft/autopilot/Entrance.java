package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.ClosedFolders;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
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
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Way of a starting instance to its identity. It takes surveys, and carries out the decisions of
 * {@link StartPolicy}. Unless it resumes at once, it answers surveys on its peer port meanwhile.
 *
 * <p>Belongs to the thread that starts the member; the port's threads only answer.
 */
public final class Entrance {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration WITHDRAWAL_PAUSE = Duration.ofSeconds(2);

  private final NodeOptions options;
  private final AutoCluster settings;
  private final LocalPeer stranger;
  private final @Nullable ArchiveRecovery archive;
  // Random, so that no two clusters or members have one id.
  private final long newId = new SecureRandom().nextLong() | 1;
  // Addresses of the instances that have answered the last survey, or have asked since.
  private final Set<String> met = ConcurrentHashMap.newKeySet();
  // The latest survey.
  private Survey surveyed = new Survey(Map.of(), Map.of(), List.of());

  /**
   * Creates the entrance.
   *
   * @param stranger the instance's end of connections, without ids
   * @param archive restores a lost cluster; null to found an empty one
   */
  public Entrance(
      NodeOptions options, AutoCluster settings, LocalPeer stranger, @Nullable BackupPlan archive) {
    this.archive = archive == null ? null : new ArchiveRecovery(options, archive);
    this.options = options;
    this.settings = settings;
    this.stranger = stranger;
    stranger.keys().setToken(settings.token());
  }

  /**
   * Returns the instance's identity. The data directory then has this identity, or none. Blocks.
   *
   * @throws StartException if the instance is refused, or gets no place in time
   */
  public DataDirectory.Identity identity() throws StartException, InterruptedException {
    WaitLog log = new WaitLog(options.member().name());
    long began = System.nanoTime();
    while (true) {
      DataDirectory.Identity place = place();
      Optional<String> obstacle = archive == null ? Optional.empty() : withdrawNote(archive, place);
      if (obstacle.isEmpty()) {
        return place;
      }
      if (System.nanoTime() - began > settings.startTimeout().toNanos()) {
        throw StartException.unavailable(
            "instance " + place.name() + " cannot run: " + obstacle.get());
      }
      log.report(obstacle.get(), surveyed);
      TaskScope.pause(WITHDRAWAL_PAUSE.toNanos());
    }
  }

  /** Returns why a member that has noted its last stop must not run yet; empty if it may. */
  private Optional<String> withdrawNote(ArchiveRecovery archive, DataDirectory.Identity place)
      throws StartException {
    try {
      return archive.stops().withdraw(place.clusterId(), place.memberId()).map(Entrance::replaced);
    } catch (IOException e) {
      // The member deletes its note later. Only without a leader could it miss a takeover.
      if (surveyed.any(other -> other.getHasLeader() && other.getCluster() == place.clusterId())) {
        return Optional.empty();
      }
      if (!surveyed.unclear().isEmpty()) {
        return Optional.of(
            "it reaches neither all instances nor the archive, so its cluster may have been replaced: "
                + FileErrors.describe(e));
      }
    }
    try {
      return archive.stops().seenClaim(place.clusterId()).map(Entrance::replaced);
    } catch (IOException e) {
      throw NodeStorage.refusal(options.member().dataDirectory(), e);
    }
  }

  private static String replaced(Location claim) {
    return "another instance has replaced its cluster. If no instance of the new cluster is left, delete "
        + claim;
  }

  private DataDirectory.Identity place() throws StartException, InterruptedException {
    Path path = options.member().dataDirectory();
    InstanceAddress.sharedName(settings).ifPresent(stranger.routes()::setCertifiedName);
    try {
      SetAside.resume(path);
      FormatMigration.run(options);
      QuorumRecovery recovery = new QuorumRecovery(options, settings);
      recovery.undoIfInterrupted();
      if (archive != null) {
        archive.undoIfInterrupted();
      }
      DataDirectory.Identity stored = MemberIdentity.stored(options).orElse(null);
      StartingDirectory.requireUsable(options, stored == null ? founder() : stored);
      InstanceState self = describe(stored);
      if (!self.getNewcomer()) {
        ClusterNote.NEWCOMER.delete(path);
      }
      Founding founding = new Founding(self, settings);
      if (stored != null && Survey.hasData(self)) {
        StartPolicy policy = founding.conclude(survey(founding), Duration.ZERO);
        if (policy.isStranded()) {
          new Copies(options).setAside(stored);
          return place();
        }
        boolean resumes = decide(policy).action() == Action.RESUME;
        boolean needed = resumes && !policy.found().any(InstanceState::getHasLeader);
        if (recovery.runIfOrdered(needed, archive)
            && survey(founding).any(InstanceState::getHasLeader)) {
          // The voters have returned meanwhile. Another start undoes the recovery.
          return place();
        }
        if (resumes) {
          return MemberIdentity.stored(options).orElseThrow();
        }
      }
      DataDirectory.Identity place = awaitPlace(founding, stored == null ? founder() : stored);
      if (stored == null && DataDirectory.holdsMember(path)) {
        // It has restored the archive, and the others may have changed meanwhile.
        return place();
      }
      if (stored != null && !place.equals(stored)) {
        new Copies(options).passOn(stored, place);
        if (StartPolicy.isRestored(self)) {
          ClusterNote.RESTORED.write(path, place.clusterId(), self.getRestored());
        }
      }
      if (self.getNewcomer() && place.founders().isEmpty()) {
        Copies.markNewcomer(ClosedFolders.createNamed(path), place);
      }
      return place;
    } catch (IOException e) {
      throw NodeStorage.refusal(path, e);
    }
  }

  /** Returns the hash of the backup in a restored directory on which no cluster has run yet. */
  static Optional<String> unusedRestore(Path directory) throws StartException {
    boolean unused =
        DataDirectory.owner(directory).filter(owner -> owner.founders().size() == 1).isPresent()
            && !DataDirectory.hasCommitted(directory);
    return unused ? ClusterNote.RESTORED.read(directory) : Optional.empty();
  }

  private InstanceState describe(DataDirectory.@Nullable Identity stored)
      throws IOException, StartException {
    Path path = options.member().dataDirectory();
    InstanceState.Builder self =
        InstanceState.newBuilder()
            .setName(options.member().name())
            .setAddress(address())
            .setJoinOnly(settings.joinOnly())
            .setNewcomer(archive != null && !new Copies(options).mayHaveWholeCopy())
            .setRestored(unusedRestore(path).orElse(""))
            .setKnowsCluster(stored != null || !SetAside.folders(path).isEmpty());
    // A member brings its recovery code only when it runs, and can show the end of its log.
    return stored == null || !self.getRestored().isEmpty()
        ? self.setOrderedCode(settings.recoveryCode().orElse("")).build()
        : self.setCluster(stored.clusterId()).setMember(stored.memberId()).build();
  }

  private Survey survey(Founding founding) throws InterruptedException {
    List<String> hints = List.copyOf(met);
    Survey found = Survey.take(settings, stranger, hints, founding.state().build());
    hints.stream().filter(hint -> !found.answers().containsKey(hint)).forEach(met::remove);
    met.addAll(found.answers().keySet());
    surveyed = found;
    return found;
  }

  private static Decision decide(StartPolicy policy) throws StartException {
    Decision next = policy.decide();
    if (next.action() == Action.REFUSE) {
      throw new StartException(next.reason());
    }
    return next;
  }

  /**
   * Returns the identity with which the instance may run.
   *
   * @param own its identity unless it joins a cluster
   */
  @SuppressWarnings("try") // The port is only kept open.
  private DataDirectory.Identity awaitPlace(Founding founding, DataDirectory.Identity own)
      throws IOException, StartException, InterruptedException {
    WaitLog log = new WaitLog(own.name());
    long began = System.nanoTime();
    Path path = options.member().dataDirectory();
    boolean restores = archive != null && !DataDirectory.holdsMember(path);
    // The archive comes before the claim. It may take long, and a claim outlives its instance.
    boolean mayClaim = !restores;
    try (PeerListener port =
        PeerListener.open(
            own.name() + "/joining",
            options.member().peerSockets(),
            stranger.greeting(new Greeting(0, newId)),
            (from, kind, body) -> answer(founding, kind, body))) {
      while (true) {
        Survey found = survey(founding);
        StartPolicy policy =
            founding.conclude(found, Duration.ofNanos(System.nanoTime() - began), mayClaim);
        Decision next = decide(policy);

        String obstacle = next.reason();
        if (next.action() == Action.RESUME || next.action() == Action.FOUND) {
          return own;
        }
        if (next.action() != Action.CLAIM) {
          mayClaim = !restores;
        }
        boolean begins = next.action() == Action.CLAIM || next.action() == Action.RESTORE;
        if (begins && !mayClaim && archive != null) {
          archive.requireData(next.action() == Action.RESTORE);
          Optional<String> refusal = archive.attempt();
          if (DataDirectory.holdsMember(path)) {
            return own;
          }
          mayClaim = refusal.isEmpty();
          obstacle = refusal.orElse(obstacle);
        }
        if (next.action() == Action.JOIN) {
          // A random one, so that no bad member is in the way.
          List<InstanceState> contacts = policy.contacts();
          InstanceState contact =
              contacts.get(ThreadLocalRandom.current().nextInt(contacts.size()));
          Optional<String> refusal = enrol(contact);
          if (refusal.isEmpty()) {
            return identityIn(contact.getCluster(), Map.of());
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

  private CompletableFuture<byte[]> answer(Founding founding, RequestKind kind, byte[] body)
      throws IOException {
    if (kind != RequestKind.QUESTION || !PeerRequest.parseFrom(body).hasInstance()) {
      throw new IOException("it is in no cluster yet");
    }
    InstanceState asker = PeerRequest.parseFrom(body).getInstance();
    Supplier<InstanceState.Builder> state =
        () -> {
          met.add(asker.getAddress());
          return founding.exchange(asker).addAllOthers(met);
        };
    return CompletableFuture.completedFuture(
        Survey.answer(settings, asker, state).build().toByteArray());
  }

  /** Asks a member to add this instance. Returns why it has not done so; empty if it has. */
  private Optional<String> enrol(InstanceState member) {
    Enrolment.Builder node =
        Enrolment.newBuilder()
            .setInstance(true)
            .setName(options.member().name())
            .setToken(settings.token())
            .setListener(newId)
            .addPeerUrls(options.member().advertisePeerUrls().getFirst().toString());
    String refused = "instance " + member.getName() + " has not added this one: ";
    try {
      PeerResponse answer =
          new ClusterProbe(stranger.greeting(new Greeting(member.getCluster(), newId)))
              .send(
                  member.getAddress(),
                  PeerRequest.newBuilder().setEnrol(node),
                  ClusterProbe.STEP_MAX.multipliedBy(3));
      return answer.getMembersCount() > 0
          ? Optional.empty()
          : Optional.of(refused + answer.getRefusal() + answer.getObstacle());
    } catch (IOException | MetastoreException e) {
      return Optional.of(refused + e.getMessage());
    }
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
