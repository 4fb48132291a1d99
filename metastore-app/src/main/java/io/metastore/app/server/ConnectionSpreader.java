package io.metastore.app.server;

import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.metrics.ConnectionMetrics;
import io.metastore.app.port.GrpcConnections;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberReport;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.Node;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the clients of a member to reconnect, so that a load balancer can spread them over the
 * members again. Thread-safe.
 *
 * <p>One task compares this member with the others. Another task asks the clients, a few in each
 * step, and so never waits for another member.
 */
final class ConnectionSpreader {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionSpreader.class);

  private static final Duration STEP = Duration.ofMillis(250);

  /** Maximum number of connections that one step asks. Each costs some member a handshake. */
  private static final int STEP_MAX = 25;

  /**
   * The same with authentication. etcd's Go client logs in for each stream that it resumes. Its
   * leases expire if that waits behind too many passwords.
   */
  private static final int STEP_MAX_WITH_LOGINS = 1;

  private final Node node;
  private final CompletableFuture<Void> caughtUp;
  private final BooleanSupplier serving;
  private final GrpcConnections connections = new GrpcConnections();
  private final ConnectionMetrics metrics;
  // Connections that the last comparison found too many, and that no step has asked yet.
  private final AtomicInteger surplus = new AtomicInteger();

  /**
   * Creates the spreader of a member, and registers its metrics.
   *
   * @param serving false while the server stops
   */
  ConnectionSpreader(Node node, BooleanSupplier serving, PrometheusRegistry registry) {
    this.node = node;
    this.caughtUp = node.ready();
    this.serving = serving;
    this.metrics = ConnectionMetrics.register(registry, connections::count);
  }

  /** Returns the connections, to be filled by the port. */
  GrpcConnections connections() {
    return connections;
  }

  /** Adds the number of connections to the member's report, if the member is ready for clients. */
  MemberReport addTo(MemberReport report) {
    var clients = MemberReport.Clients.newBuilder().setConnections(connections.count());
    return isReady() ? report.toBuilder().setClients(clients).build() : report;
  }

  /** Returns true if the member is ready for clients. */
  boolean isReady() {
    return serving.getAsBoolean()
        && caughtUp.isDone()
        && node.consensus().hasLeader()
        && !node.isFarBehind()
        && node.diskTrouble().isEmpty();
  }

  /**
   * Starts the tasks that the settings need.
   *
   * @param handOver ends the streams that would keep the asked connections open
   */
  void start(TaskScope scope, ConnectionLimits.Spreading settings, Runnable handOver) {
    if (settings.rebalances() || settings.ageMax().isPositive()) {
      scope.forkEvery("reconnects", STEP, () -> step(settings.ageMax(), handOver));
    }
    if (settings.rebalances()) {
      scope.forkRetrying("balance", this::compareAgainAndAgain);
    }
  }

  /** Ends the streams of the clients that were asked, and asks the next clients. */
  void step(Duration ageMax, Runnable handOver) {
    // Without a leader, a member refuses new watches that it would have let run.
    if (!isReady()) {
      return;
    }
    // First, so that the clients of the last step have had time to connect.
    handOver.run();
    int max = node.auth().state().enabled() ? STEP_MAX_WITH_LOGINS : STEP_MAX;
    int due = Math.min(max, surplus.getAndUpdate(left -> Math.max(0, left - max)));
    metrics.byBalance().inc(connections.askOldest(due));
    if (ageMax.isPositive()) {
      metrics.byAge().inc(connections.askAged(ageMax, max - due));
    }
  }

  private void compareAgainAndAgain() throws InterruptedException {
    ConnectionBalance balance = new ConnectionBalance();
    while (true) {
      TaskScope.pause(balance.pause().toNanos());
      List<Integer> peers = isReady() ? connectionsOfPeers() : List.of();
      int own = connections.count();
      int asked = balance.round(own, peers);
      surplus.set(asked);
      if (asked > 0) {
        LogLine.info(LOG)
            .addKeyValue("connections", own)
            .addKeyValue("connections-of-others", peers)
            .addKeyValue("asked", asked)
            .addKeyValue("next-check-seconds", balance.pause().toSeconds())
            .log("member has more than its share of clients, asking some to reconnect");
      }
    }
  }

  /** Returns true for another member with the role of this node: voter, learner or replica. */
  static boolean sharesClients(Node node, Member peer) {
    ConsensusStatus own = node.consensus();
    return peer.getID() != own.memberId()
        && peer.getIsLearner() == own.learner()
        && peer.getMetastoreReplica() == node.isReplica();
  }

  /** Returns the connections of each other ready member that has the role of this member. */
  private List<Integer> connectionsOfPeers() throws InterruptedException {
    try {
      return new NodeOverview(node)
              .cluster(ConnectionBalance.PAUSE_MIN, peer -> sharesClients(node, peer))
              .get()
              .getMembersList()
              .stream()
              .map(ClusterReport.Entry::getReport)
              .filter(report -> report.hasClients() && !report.getCorrupt())
              .map(report -> report.getClients().getConnections())
              .toList();
    } catch (ExecutionException e) {
      LOG.debug("cannot list the members, so no client is asked to reconnect", e);
      return List.of();
    }
  }
}
