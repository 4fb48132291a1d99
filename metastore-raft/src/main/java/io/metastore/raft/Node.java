package io.metastore.raft;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageSizes;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.member.Upgrades;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Running member of a cluster: consensus, state machine and storage engine, without a port for
 * clients. Thread-safe.
 */
public interface Node extends AutoCloseable {
  /**
   * Starts a member. Returns when its engine is open and it takes part in consensus; a leader need
   * not be known yet.
   *
   * @throws StartException if the options, the data directory or the peer port cannot be used
   * @throws InterruptedException if interrupted meanwhile; nothing is left running
   */
  static Node start(NodeOptions options) throws StartException, InterruptedException {
    return startWith(options, null, List.of());
  }

  /**
   * Starts an instance of a cluster that looks after its own members. The settings replace the
   * name, the peer addresses and the cluster in the options. Returns when the instance has a place.
   *
   * <p>If the node ends, a {@link Supervisor} starts it again with its {@link #nextStep}.
   *
   * @throws StartException as for {@link #start}, and if the instance gets no place in time
   */
  static Node startInstance(NodeOptions options, AutoCluster settings)
      throws StartException, InterruptedException {
    return startWith(options, Objects.requireNonNull(settings, "settings"), List.of());
  }

  /**
   * Starts a member that saves backups by itself.
   *
   * @param automatic the settings of {@link #startInstance}; null to start as {@link #start} does
   */
  static Node startWith(
      NodeOptions options, @Nullable AutoCluster automatic, List<BackupPlan> backups)
      throws StartException, InterruptedException {
    return startWith(options, automatic, backups, NextStep.START);
  }

  /** Does the same with the step that the last run has returned. */
  static Node startWith(
      NodeOptions options, @Nullable AutoCluster automatic, List<BackupPlan> backups, NextStep step)
      throws StartException, InterruptedException {
    return NodeStart.run(options, automatic, backups, /* program= */ null, step);
  }

  /** Returns true if a directory has the data of a member. */
  static boolean hasData(Path directory) {
    return DataDirectory.holdsMember(directory);
  }

  /** Returns the API for keys, leases and watches. Its caller has all rights. */
  MetadataStore store();

  /** Returns the API for users, roles and tokens. */
  AuthStore auth();

  /** Returns the API for the members of the cluster. */
  ClusterStore cluster();

  /** Returns the API for the cluster version. */
  Upgrades upgrades();

  /**
   * Makes this member finalize an upgrade when all members have run its release for a positive
   * time. Returns at once.
   */
  void finalizeUpgradesAfter(Duration time);

  /** Sends a request to another member, outside the log. */
  CompletableFuture<PeerResponse> ask(long member, PeerRequest.Builder request, Duration timeout);

  /** Returns this member's position in the consensus group. */
  ConsensusStatus consensus();

  /**
   * Returns true if this member is a replica: a learner that serves all requests of clients, and is
   * never promoted.
   */
  boolean isReplica();

  /** Returns true if this member has automatic membership. */
  boolean isInstance();

  /**
   * Returns the time since this replica last had everything that the cluster had committed, minus
   * two election timeouts. It is zero on a replica that keeps up, and on every other member.
   */
  Duration replicaLag();

  /**
   * Returns true if this member is a replica whose lag has exceeded half the request timeout, and
   * which has not caught up since. If it also hears no leader, writes and linearizable reads fail
   * with {@code NO_LEADER}.
   */
  boolean isFarBehind();

  /**
   * Returns true after a start, a snapshot or a time without a leader, until a linearizable read
   * has taken at most a second, or the election timeout if that is longer.
   */
  boolean isCatchingUp();

  /**
   * Returns true if this member knows a leader, but cannot reach it or catch up with it within half
   * the request timeout.
   */
  boolean isLagging();

  /**
   * Returns true if this member knows that it is a learner until an operator promotes it. It is
   * false for a replica, with automatic membership, and for a new voter that has no vote yet.
   */
  boolean staysLearner();

  /**
   * Returns each other member's id, and true if that member answers this one. Empty on a member
   * that does not lead: only the leader hears from all others.
   */
  Map<Long, Boolean> followers();

  /**
   * Returns what is wrong with a disk that neither finishes a write nor fails, in words; empty if
   * the disks work.
   */
  Optional<String> diskTrouble();

  /** Returns the size of the store. */
  StorageSizes storageSizes();

  /** Returns the engine's own figures; see {@link StorageEngine#statistics}. */
  Map<String, Long> storageStatistics();

  /** Returns the figures of the store for monitoring. */
  StoreStatistics storeStatistics();

  /** Returns the number of writes since the compaction mark; empty if the store cannot be read. */
  OptionalLong historyRevisions();

  /** Returns the sizes of what waits in this member's memory, and their limits. */
  List<Backlog> backlogs();

  /** Returns the member's memory budget, from which a front end takes its pools too. */
  MemoryBudget memory();

  /** Returns the size of the largest write that this member takes. */
  int requestBytesMax();

  /**
   * Returns the end of the validity of each certificate that this member shows to the others, by
   * its file; empty without TLS between members.
   */
  Map<Path, Instant> peerCertificates();

  /** Like {@link #peerCertificates}, for the CAs that this member trusts for the others. */
  Map<Path, Instant> authorityExpiries();

  /** Returns what this member tells others about its state. */
  OwnReport report();

  /**
   * Waits until a leader is known and a linearizable read succeeds.
   *
   * @return false if the timeout passes or the node closes before that
   */
  boolean awaitReady(Duration timeout) throws InterruptedException;

  /**
   * Waits until clients may be authorised against this member's store: it is older than neither the
   * member's log at its start nor its join, and no snapshot is about to replace it. A front end
   * calls this before each request of a client.
   *
   * @return complete already if the store is current. Fails after the timeout with {@code
   *     NO_LEADER} or {@code TIMEOUT}, with {@code CORRUPT} if the store differs from that of the
   *     majority, and with {@code STOPPED}. Cancelling it ends the wait. Dependents must not block
   */
  CompletableFuture<Void> whenCurrent(Duration timeout);

  /**
   * Returns a future that completes when this member has caught up with a leader, and the list of
   * members has its name and client URLs. It fails if the node closes before that.
   */
  CompletableFuture<Void> ready();

  /**
   * Returns the outcome of the node. It completes once: normally after {@link #close()}, or with
   * the first failure that made the node stop by itself.
   */
  CompletableFuture<Void> terminated();

  /** Returns what should follow, once the node has {@linkplain #terminated terminated}. */
  default NextStep nextStep() {
    return NextStep.END;
  }

  /**
   * Stops the member: refuses new calls, waits for the queued ones for a limited time, and makes
   * everything acknowledged durable. Any number of threads may call this. The member is closed
   * once, and every call returns when that is done.
   */
  @Override
  void close();
}
