package io.metastore.raft;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageSizes;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.member.Upgrades;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.mvcc.StoreState;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.bootstrap.LocalPeers;
import io.metastore.raft.bootstrap.StartingDirectory;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.lifecycle.CloseSequence;
import io.metastore.raft.lifecycle.ReplayReport;
import io.metastore.raft.maintenance.VersionGuard;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.NodeOptionsCheck;
import io.metastore.raft.options.StartException;
import io.metastore.raft.testing.TestHooks;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Running member. {@link NodeParts} creates its parts, and its {@link Lifecycle} runs and closes
 * them.
 *
 * <p>Thread-safe.
 */
final class RaftNode implements Node, TestHooks {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  // Far longer than any step takes, even on an overloaded machine. A longer step hangs.
  private static final Duration CLOSE_STEP_MAX = Duration.ofSeconds(10);

  private final NodeOptions options;
  private final NodeParts parts;
  private final Lifecycle lifecycle;
  private final OwnReport report;

  private RaftNode(NodeParts parts, CloseSequence closing) {
    this.options = parts.options;
    this.parts = parts;
    this.lifecycle = new Lifecycle(parts, closing);
    this.report = OwnReport.of(parts);
  }

  /**
   * Starts a member.
   *
   * @throws StartException if the options or the data cannot be used; nothing is left running
   */
  static RaftNode start(NodeOptions options) throws StartException, InterruptedException {
    NodeOptionsCheck.check(options);
    CloseSequence closing = new CloseSequence(options.member().name(), CLOSE_STEP_MAX);
    BiConsumer<String, AutoCloseable> opened = (name, part) -> closing.add(name, part::close);
    LocalPeer unidentified;
    DataDirectory directory;
    try {
      unidentified = LocalPeers.open(options, opened);
      directory = StartingDirectory.open(options, unidentified, opened);
    } catch (StartException | InterruptedException | RuntimeException | Error e) {
      closing.abandon(e);
      throw e;
    }
    Greeting greeting =
        new Greeting(directory.identity().clusterId(), directory.identity().memberId());
    try {
      NodeParts parts = new NodeParts(options, directory, unidentified.greeting(greeting), closing);
      RaftNode node = new RaftNode(parts, closing);
      long stored = node.parts.views.state().revision();
      VersionGuard.start(parts.views, directory);
      node.lifecycle.start(
          new ClusterProbe(unidentified), node.report, () -> node.logStart(stored));
      return node;
    } catch (IOException | RuntimeException | StartException | Error e) {
      directory.abandon();
      closing.abandon(e);
      if (e instanceof Error error) {
        throw error;
      }
      throw NodeStorage.refusal(options.member().dataDirectory(), (Exception) e);
    }
  }

  private void logStart(long storedRevision) {
    LogLine.info(LOG)
        .addKeyValue("name", options.member().name())
        .addKeyValue("member-id", MemberIds.hex(parts.directory.identity().memberId()))
        .addKeyValue("cluster-id", MemberIds.hex(parts.directory.identity().clusterId()))
        .addKeyValue("storage", options.engine().provider().name())
        .addKeyValue("stored-revision", storedRevision)
        .log("member started");
    ReplayReport.log(options.member().name(), parts.log, parts.views);
  }

  /** Returns the parts of this node, for tests. */
  NodeParts parts() {
    return parts;
  }

  @Override
  public MetadataStore store() {
    return parts.store;
  }

  @Override
  public AuthStore auth() {
    return parts.auth;
  }

  @Override
  public ClusterStore cluster() {
    return parts.membership.facade();
  }

  @Override
  public Upgrades upgrades() {
    return parts.membership.upgrades();
  }

  @Override
  public CompletableFuture<PeerResponse> ask(long member, PeerRequest.Builder call, Duration time) {
    return parts.peers.ask(member, call, time);
  }

  @Override
  public ConsensusStatus consensus() {
    return parts.log.status();
  }

  @Override
  public Map<Long, Boolean> followers() {
    return parts.ratis.followers().active(options.tuning().leaderMissedWithin());
  }

  @Override
  public Optional<String> diskTrouble() {
    return parts.disks.trouble();
  }

  @Override
  public StorageSizes storageSizes() {
    return parts.engine.sizes();
  }

  @Override
  public Map<String, Long> storageStatistics() {
    return parts.engine.statistics();
  }

  @Override
  public StoreStatistics storeStatistics() {
    StoreState state = parts.views.state();
    return new StoreStatistics(
        state.revision(),
        state.compactedRevision(),
        parts.views.auth().revision(),
        state.keys(),
        parts.proposer.pendingCount(),
        StoreStatistics.Operations.of(parts.views.operations()),
        parts.watches.statistics());
  }

  @Override
  public List<Backlog> backlogs() {
    return parts.backlogs();
  }

  @Override
  public long memoryBytes() {
    return parts.memory.bytes();
  }

  @Override
  public Map<Path, Instant> peerCertificates() {
    return parts.ratis.localPeer().tls().map(PeerTls::expiries).orElse(Map.of());
  }

  @Override
  public OwnReport report() {
    return report;
  }

  @Override
  public void skipLeaseTime(Duration time) {
    parts.leaseExpirer.ageLeases(time);
  }

  @Override
  public void ignore(Set<Long> members) {
    parts.ratis.setUnheard(members);
  }

  @Override
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!lifecycle.isClosing() && System.nanoTime() < deadline) {
      try {
        long began = System.nanoTime();
        parts.barrier.await(timeout).get(Math.max(0, deadline - began), TimeUnit.NANOSECONDS);
        parts.catchUp.passed(began);
        return true;
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof MetastoreException)) {
          return false;
        }
      } catch (TimeoutException e) {
        return false;
      }
    }
    return false;
  }

  @Override
  public CompletableFuture<Void> whenCurrent(Duration timeout) {
    return parts.catchUp.await(timeout);
  }

  @Override
  public CompletableFuture<Void> ready() {
    return parts.startup.ready();
  }

  @Override
  public CompletableFuture<Void> terminated() {
    return lifecycle.terminated();
  }

  @Override
  public void close() {
    lifecycle.close();
  }
}
