package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The exchanges of a starting instance with the other instances: it takes surveys, answers theirs,
 * and asks a member to add it.
 *
 * <p>Belongs to the thread that starts the member; the port's threads only answer.
 */
final class OtherInstances {
  private final NodeOptions options;
  private final AutoCluster settings;
  private final LocalPeer stranger;
  private final long newId;
  // Addresses of the instances that have answered the last survey, or have asked since.
  private final Set<String> met = ConcurrentHashMap.newKeySet();

  /**
   * Creates the exchanges.
   *
   * @param stranger the instance's end of connections, without ids
   * @param newId the id that the instance takes if it becomes a new member
   */
  OtherInstances(NodeOptions options, AutoCluster settings, LocalPeer stranger, long newId) {
    this.options = options;
    this.settings = settings;
    this.stranger = stranger;
    this.newId = newId;
  }

  /** Asks all instances for their state, also those that only other instances have named. */
  Survey survey(Founding founding) throws InterruptedException {
    List<String> hints = List.copyOf(met);
    Survey found = Survey.take(settings, stranger, hints, founding.state().build());
    hints.stream().filter(hint -> !found.answers().containsKey(hint)).forEach(met::remove);
    met.addAll(found.answers().keySet());
    return found;
  }

  /** Opens the peer port, which answers surveys until it is closed. */
  PeerListener listen(String name, Founding founding) throws IOException {
    return PeerListener.open(
        name + "/joining",
        options.member().peerSockets(),
        stranger.greeting(new Greeting(0, newId)),
        (from, kind, body) -> answer(founding, kind, body));
  }

  private CompletableFuture<byte[]> answer(Founding founding, RequestKind kind, byte[] body)
      throws IOException {
    if (kind != RequestKind.QUESTION || !PeerRequest.parseFrom(body).hasInstance()) {
      throw new IOException("it is in no cluster yet");
    }
    PeerResponse.Builder answer =
        new InstanceToken(settings)
            .answer(
                PeerRequest.parseFrom(body).getInstance(),
                asker -> {
                  met.add(asker.getAddress());
                  return founding.exchange(asker).addAllOthers(met);
                });
    return CompletableFuture.completedFuture(answer.build().toByteArray());
  }

  /** Asks a member to add this instance. Returns why it has not done so; empty if it has. */
  Optional<String> enrol(InstanceState member) {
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
              .requestJoin(
                  member.getAddress(),
                  node.build(),
                  new InstanceToken(settings).shownAt().contains(member.getAddress()),
                  ClusterProbe.STEP_MAX.multipliedBy(3));
      return answer.getMembersCount() > 0
          ? Optional.empty()
          : Optional.of(refused + answer.getRefusal() + answer.getObstacle());
    } catch (IOException | MetastoreException e) {
      return Optional.of(refused + e.getMessage());
    }
  }
}
