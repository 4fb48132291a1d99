package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Search of a node with an empty directory for its place in a running cluster (ADR 61). It runs
 * before the node's peer port is open. Belongs to one thread.
 */
public final class ClusterSearch {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSearch.class);
  private static final Duration GREETING_MAX = Duration.ofSeconds(3);
  private static final Duration ANSWER_MAX = Duration.ofSeconds(6);
  private static final Duration SEARCH_MAX = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final NodeOptions options;
  private final ClusterProbe probe;
  private final String own;
  private final DataDirectory.Identity founder;
  private final boolean mayFound;

  // Outcomes of the last round: why each address gave no place, and what the answers allow.
  private final Map<String, String> reasons = new TreeMap<>();
  private boolean refused;
  private boolean elsewhere;

  /** Creates the search of a node. */
  public ClusterSearch(NodeOptions options, ClusterProbe probe) {
    this.options = options;
    this.probe = probe;
    own = PeerUrls.address(options.member().advertisePeerUrls());
    founder =
        MemberIdentity.ofNewCluster(
            options.member().name(), options.engine().provider().name(), options.cluster());
    mayFound = options.cluster().entry() == ClusterEntry.FOUND_OR_JOIN;
  }

  /**
   * Returns the node's identity.
   *
   * @throws StartException if a member refuses the node, or none gives it a place in time
   */
  public DataDirectory.Identity identity() throws StartException, InterruptedException {
    requireNoMemberAtOwnAddress();
    long deadline = System.nanoTime() + SEARCH_MAX.toNanos();
    while (true) {
      refused = false;
      elsewhere = false;
      for (List<URI> urls : options.cluster().initialCluster().values()) {
        String address = PeerUrls.address(urls);
        Optional<DataDirectory.Identity> place =
            address.equals(own) ? Optional.empty() : ask(address);
        if (place.isPresent()) {
          return place.get();
        }
      }
      if (mayFound && !refused && !elsewhere) {
        // Safe even if a cluster exists: only all listed members together found one.
        return founder;
      }
      if (refused || reasons.isEmpty() || System.nanoTime() - deadline > 0) {
        throw new StartException(
            "member "
                + founder.name()
                + " cannot join by the peer URLs of other members: "
                + reasons);
      }
      TaskScope.pause(PAUSE.toNanos());
    }
  }

  /** Keeps a mistaken second start from taking the id of a member that runs. */
  private void requireNoMemberAtOwnAddress() throws StartException {
    try {
      long member = probe.greet(own, GREETING_MAX).member();
      throw new StartException(
          "member "
              + MemberIds.hex(member)
              + " already runs at "
              + own
              + ": stop it, or choose another name and peer URL");
    } catch (IOException e) {
      LOG.debug("no other process at the address of this member", e);
    }
  }

  private Optional<DataDirectory.Identity> ask(String address) {
    long cluster = founder.clusterId();
    try {
      cluster = probe.greet(address, GREETING_MAX).cluster();
      PeerResponse answer =
          probe.call(address, PeerRequest.newBuilder().setEnrol(enrolment()), ANSWER_MAX);
      if (answer.getMembersCount() > 0) {
        return Optional.of(place(cluster, answer.getMembers(0)));
      }
      refused |= !answer.getRefusal().isEmpty();
      reasons.put(address, answer.getRefusal() + answer.getObstacle());
    } catch (ProtocolException | SSLException e) {
      refused = true;
      reasons.put(address, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      reasons.put(address, String.valueOf(e.getMessage()));
    } catch (MetastoreException e) {
      boolean earlier = e.code() == ErrorCode.NOT_CAPABLE;
      refused |= earlier && !(mayFound && cluster == founder.clusterId());
      reasons.put(
          address,
          earlier
              ? "it is of an earlier release, which lets no member join by itself; upgrade it"
              : String.valueOf(e.getMessage()));
    }
    elsewhere |= cluster != founder.clusterId();
    return Optional.empty();
  }

  private Enrolment.Builder enrolment() {
    return Enrolment.newBuilder()
        .setName(founder.name())
        .setToken(options.cluster().token())
        .addAllPeerUrls(options.member().advertisePeerUrls().stream().map(URI::toString).toList());
  }

  private DataDirectory.Identity place(long cluster, Member entry) {
    return mayFound && cluster == founder.clusterId() && entry.getID() == founder.memberId()
        ? founder
        : new DataDirectory.Identity(
            cluster,
            entry.getID(),
            founder.name(),
            founder.storage(),
            Map.of(),
            entry.getIsLearner());
  }
}
