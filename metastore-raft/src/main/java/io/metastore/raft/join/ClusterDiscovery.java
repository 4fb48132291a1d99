package io.metastore.raft.join;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the join requests of a member with a fixed list and without data (ADR 61). It runs before
 * the peer port is open. Only one thread may use it.
 */
public final class ClusterDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterDiscovery.class);
  private static final Duration GREETING_MAX = Duration.ofSeconds(3);
  private static final Duration ANSWER_MAX = ClusterProbe.STEP_MAX.multipliedBy(4);
  private static final String TOO_OLD =
      "it runs MetaStore 0.9.0, which cannot check the cluster token without being told it; first upgrade a voter that this member lists";

  private final NodeOptions options;
  private final ClusterProbe probe;
  private final DataDirectory.Identity founder;
  private final boolean mayFound;

  // Outcomes of the last round: why each address gave no place, and what the answers allow.
  private final Map<String, String> reasons = new TreeMap<>();
  private boolean refused;
  private boolean postponed;

  /** Creates the discovery without starting it. */
  public ClusterDiscovery(NodeOptions options, ClusterProbe probe) {
    this.options = options;
    this.probe = probe;
    founder =
        MemberIdentity.ofNewCluster(
            options.member().name(), options.engine().provider().name(), options.cluster());
    mayFound = options.cluster().entry().may(ClusterEntry.Right.FOUND);
  }

  /** Returns the identity that the node has if the listed members found a cluster. */
  public DataDirectory.Identity founder() {
    return founder;
  }

  /**
   * Answers to a join request at each listed address.
   *
   * @param place null unless a member has given this node a place
   * @param postponed true if a running cluster lacks this node, and may add it later
   */
  public record Round(
      DataDirectory.@Nullable Identity place, boolean refused, boolean postponed, String reason) {}

  /** Refuses a node that has nobody to ask, or whose address belongs to a running member. */
  public void requireJoinable() throws StartException {
    if (others().isEmpty() && !mayFound) {
      throw new StartException(
          "member "
              + founder.name()
              + " cannot join by its own peer URL: name the peer URL of another member");
    }
    requireNoMemberAtOwnAddress();
  }

  /** Asks the other listed members in turn, until one gives this node a place. */
  public Round requestJoin() {
    refused = false;
    postponed = false;
    for (String address : others()) {
      Optional<DataDirectory.Identity> place = ask(address);
      if (place.isPresent()) {
        return new Round(place.get(), false, false, "");
      }
    }
    String reason = "member " + founder.name() + " cannot join by the peer URLs of other members: ";
    return new Round(null, refused, postponed, reason + reasons);
  }

  private List<String> others() {
    return options.cluster().initialCluster().values().stream()
        .map(PeerUrls::address)
        .filter(address -> !address.equals(ownAddress()))
        .sorted()
        .toList();
  }

  private String ownAddress() {
    return PeerUrls.address(options.member().advertisePeerUrls());
  }

  /** Keeps a mistaken second start from taking the id of a member that runs. */
  private void requireNoMemberAtOwnAddress() throws StartException {
    try {
      var _ = probe.greet(ownAddress(), FounderCheck.GREETING_MAX);
      throw new StartException(
          "a member already runs at "
              + ownAddress()
              + ": stop it, or choose another name and peer URL");
    } catch (IOException e) {
      LOG.debug("no other process at the address of this member", e);
    }
  }

  private Optional<DataDirectory.Identity> ask(String address) {
    try {
      long cluster = probe.greet(address, GREETING_MAX).cluster();
      PeerResponse answer = answer(address, cluster);
      if (answer.getMembersCount() > 0) {
        return Optional.of(identityOf(cluster, answer.getMembers(0)));
      }
      if (answer.getRefusal().equals(EnrolmentSignature.NOT_UNDERSTOOD)) {
        // A founder of that cluster needs no answer, because it can compute its ids.
        postponed |= cluster != founder.clusterId();
        reasons.put(address, TOO_OLD);
        return Optional.empty();
      }
      refused |= !answer.getRefusal().isEmpty();
      postponed |= !answer.getObstacle().isEmpty() && !answer.getPartial();
      if (mayFound && answer.getPartial() && cluster != 0 && cluster != founder.clusterId()) {
        // A cluster that has just been founded has a leader before it can add members.
        postponed |= new FounderCheck(founder, probe).knowsItsMembers(address);
      }
      reasons.put(address, answer.getRefusal() + answer.getObstacle());
    } catch (ProtocolException | SSLException e) {
      // TLS also reports a connection that has only ended.
      refused |= !(e.getCause() instanceof IOException);
      reasons.put(address, String.valueOf(e.getMessage()));
    } catch (IOException | MetastoreException e) {
      reasons.put(address, String.valueOf(e.getMessage()));
    }
    return Optional.empty();
  }

  private PeerResponse answer(String address, long cluster) throws IOException {
    Enrolment node =
        Enrolment.newBuilder()
            .setName(founder.name())
            .setReplica(options.cluster().entry().isReplica())
            .setToken(options.cluster().token())
            .addAllPeerUrls(
                options.member().advertisePeerUrls().stream().map(URI::toString).toList())
            .build();
    PeerResponse answer = probe.requestJoin(address, node, /* trusted= */ false, ANSWER_MAX);
    // A member that still starts names no versions.
    if (answer.hasSupport()) {
      ClusterVersion.requireRecent("it", answer.getSupport());
    }
    return answer.getListen()
        ? probe.requestJoinListening(
            address, cluster, node, options.member().peerSockets(), ANSWER_MAX)
        : answer;
  }

  private DataDirectory.Identity identityOf(long cluster, Member entry) {
    return mayFound && cluster == founder.clusterId() && entry.getID() == founder.memberId()
        ? founder
        : MemberIdentity.identity(cluster, entry, options);
  }
}
