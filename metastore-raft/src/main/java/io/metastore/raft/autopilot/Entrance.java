package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.bootstrap.StartingDirectory;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.format.FormatMigration;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.MemberIdentity;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Way of a starting instance to its identity. A member keeps the stored one. Any other instance
 * answers surveys on its peer port until a cluster adds it, or it wins the {@link Founding}.
 *
 * <p>Belongs to the thread that starts the member; the port's threads only answer.
 */
public final class Entrance {
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final NodeOptions options;
  private final AutoCluster settings;
  private final LocalPeer stranger;
  // Random, so that no two clusters or members have one id.
  private final long newId = new SecureRandom().nextLong() | 1;
  // Addresses of the instances that have answered the last survey, or have asked since.
  private final Set<String> met = ConcurrentHashMap.newKeySet();

  /**
   * Creates the entrance.
   *
   * @param stranger the instance's end of connections, without ids
   */
  public Entrance(NodeOptions options, AutoCluster settings, LocalPeer stranger) {
    this.options = options;
    this.settings = settings;
    this.stranger = stranger;
  }

  /**
   * Returns the instance's identity. The data directory then has this identity, or none. Blocks.
   *
   * @throws StartException if the instance is refused, or gets no place in time
   */
  public DataDirectory.Identity identity() throws StartException, InterruptedException {
    Path path = options.member().dataDirectory();
    InstanceAddress.sharedName(settings).ifPresent(stranger.routes()::setCertifiedName);
    try {
      SetAside.resume(path);
      FormatMigration.run(options);
      new QuorumRecovery(options).runIfOrdered();
      DataDirectory.Identity stored = MemberIdentity.stored(options).orElse(null);
      StartingDirectory.requireUsable(options, stored == null ? founder() : stored);
      InstanceState.Builder self =
          InstanceState.newBuilder()
              .setName(options.member().name())
              .setAddress(address())
              .setOrderedCode(settings.recoveryCode().orElse(""));
      if (stored == null) {
        return awaitPlace(self.build());
      }
      if (!isRemoved(self.setCluster(stored.clusterId()).setMember(stored.memberId()).build())) {
        return stored;
      }
      // Until a quorum has added it again, the instance keeps what may be the last copy.
      DataDirectory.Identity added = awaitPlace(self.build());
      SetAside.move(path, stored.memberId());
      if (added.clusterId() == stored.clusterId()) {
        SetAside.delete(path, stored.memberId());
      }
      return added;
    } catch (IOException e) {
      throw NodeStorage.refusal(path, e);
    }
  }

  private boolean isRemoved(InstanceState self) throws StartException, InterruptedException {
    Survey found = survey(self.toBuilder());
    Optional<String> conflict = found.conflictWithCopy(self.getMember());
    if (conflict.isPresent()) {
      throw new StartException(conflict.get());
    }
    if (found.any(other -> other.getRemoved() && other.getHasLeader())) {
      return true;
    }
    Optional<InstanceState> rival = found.rivalOf(self.getCluster());
    if (rival.isPresent() && !found.any(other -> other.getCluster() == self.getCluster())) {
      throw new StartException(Survey.rivalry(rival.get()));
    }
    return found.any(InstanceState::getRemoved);
  }

  private Survey survey(InstanceState.Builder self) throws StartException, InterruptedException {
    List<String> hints = List.copyOf(met);
    Survey found = Survey.take(settings, stranger, hints, self.setToken(settings.token()).build());
    hints.stream().filter(hint -> !found.answers().containsKey(hint)).forEach(met::remove);
    met.addAll(found.answers().keySet());
    if (found.answers().isEmpty() && found.unclear().containsValue(Survey.OTHER_TOKEN)) {
      throw new StartException(
          "no instance at the cluster's addresses has the token of this one: " + found.unclear());
    }
    return found;
  }

  @SuppressWarnings("try") // The port is only kept open.
  private DataDirectory.Identity awaitPlace(InstanceState self)
      throws IOException, StartException, InterruptedException {
    Founding founding = new Founding(self, settings.founders());
    WaitLog log = new WaitLog(self.getName());
    long began = System.nanoTime();
    try (PeerListener port =
        PeerListener.open(
            self.getName() + "/joining",
            options.member().peerSockets(),
            stranger.greeting(new Greeting(0, newId)),
            (from, kind, body) -> answer(founding, kind, body))) {
      while (true) {
        Survey found = survey(founding.state());
        Optional<String> noFounding = founding.conclude(found);
        if (noFounding.isEmpty()) {
          return founder();
        }
        String obstacle = noFounding.get();
        Optional<InstanceState> contact = contact(found, self);
        if (contact.isPresent()) {
          Optional<String> refusal =
              found
                  .rivalOf(contact.get().getCluster())
                  .map(Survey::rivalry)
                  .or(() -> enrol(contact.get()));
          if (refusal.isEmpty()) {
            return identityIn(contact.get().getCluster(), Map.of());
          }
          obstacle = refusal.get();
        }
        if (System.nanoTime() - began > settings.startTimeout().toNanos()) {
          throw StartException.unavailable(
              "instance %s got into no cluster at %s within %d s: %s"
                  .formatted(
                      self.getName(),
                      settings.addresses(),
                      settings.startTimeout().toSeconds(),
                      obstacle));
        }
        log.report(obstacle, found);
        TaskScope.pause(PAUSE.toNanos());
      }
    }
  }

  /**
   * Returns a member to ask for a place. It is a random one, so that no bad member is in the way.
   */
  private static Optional<InstanceState> contact(Survey found, InstanceState self) {
    List<InstanceState> members =
        found
            .states()
            .filter(other -> other.getHasLeader() && (other.getRemoved() || !Survey.hasData(self)))
            .collect(Collectors.toCollection(ArrayList::new));
    Collections.shuffle(members);
    return members.stream().findFirst();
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
