package io.metastore.app;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.StorageSizes;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.watch.WatchStatistics;
import io.metastore.raft.Node;
import io.metastore.raft.OwnReport;
import io.metastore.raft.StoreStatistics;
import io.metastore.raft.options.TuningOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Fake node over a {@link FakeStore}, without consensus and storage. */
public final class FakeNode implements Node {
  private final Queue<Duration> waits = new ConcurrentLinkedQueue<>();
  private final MemoryBudget memory = MemoryBudget.ofHeap();
  private final FakeStore store = new FakeStore();
  private final FakeAuthStore auth = new FakeAuthStore();
  private final FakeClusterStore cluster = new FakeClusterStore();
  private final FakeUpgrades upgrades = new FakeUpgrades();
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();
  private final AtomicInteger closes = new AtomicInteger();
  private volatile long leader = 0x2002;
  private volatile boolean learner;
  private volatile boolean replica;
  private volatile Duration lag = Duration.ZERO;
  private volatile CompletableFuture<Void> current = CompletableFuture.completedFuture(null);
  private volatile boolean catchingUp;
  private volatile Optional<String> diskTrouble = Optional.empty();

  @Override
  public FakeStore store() {
    return store;
  }

  @Override
  public AuthStore auth() {
    return auth;
  }

  @Override
  public FakeClusterStore cluster() {
    return cluster;
  }

  @Override
  public FakeUpgrades upgrades() {
    return upgrades;
  }

  /** Makes the member a learner. */
  public void becomeLearner() {
    learner = true;
  }

  /** Makes the member a replica, which is far behind with any lag but zero. */
  public void becomeReplica(Duration newLag) {
    learner = true;
    replica = true;
    lag = newLag;
  }

  @Override
  public boolean isReplica() {
    return replica;
  }

  @Override
  public Duration replicaLag() {
    return lag;
  }

  @Override
  public boolean isFarBehind() {
    return lag.isPositive();
  }

  /** Makes the store current, and the member ready, only when a future completes. */
  public void catchUpBy(CompletableFuture<Void> caughtUp) {
    current = caughtUp;
  }

  @Override
  public CompletableFuture<Void> whenCurrent(Duration timeout) {
    waits.add(timeout);
    return current.copy();
  }

  /** Returns the timeouts of all waits for a current store. */
  public List<Duration> waits() {
    return List.copyOf(waits);
  }

  @Override
  public CompletableFuture<Void> ready() {
    return current.copy();
  }

  /** Makes a disk of the member stall. */
  public void stallDisk(String trouble) {
    diskTrouble = Optional.of(trouble);
  }

  @Override
  public Optional<String> diskTrouble() {
    return diskTrouble;
  }

  /** Makes the member one that has missed entries. */
  public void fallBehind() {
    catchingUp = true;
  }

  @Override
  public boolean isCatchingUp() {
    return catchingUp;
  }

  /** Makes the member lose its leader. */
  public void loseLeader() {
    leader = 0;
  }

  /** Stops the node as after a failure. */
  public void fail(Throwable cause) {
    terminated.completeExceptionally(cause);
  }

  /** Returns the number of calls of {@link #close}. */
  public int closes() {
    return closes.get();
  }

  @Override
  public ConsensusStatus consensus() {
    return new ConsensusStatus(0x1001, 0x2002, leader, 2, 7, 6, learner);
  }

  @Override
  public Map<Long, Boolean> followers() {
    return Map.of(0x3003L, true, 0x4004L, false);
  }

  @Override
  public StorageSizes storageSizes() {
    return new StorageSizes(4096, 1024);
  }

  @Override
  public Map<String, Long> storageStatistics() {
    return Map.of("block_cache_bytes", 11L);
  }

  @Override
  public Map<Path, Instant> peerCertificates() {
    return Map.of();
  }

  @Override
  public List<Backlog> backlogs() {
    List<Backlog> backlogs = new ArrayList<>(List.of(new Backlog("proposals", 5, 10)));
    memory.pools().forEach(p -> backlogs.add(new Backlog(p.name(), p.bytes(), p.bytesMax())));
    return backlogs;
  }

  @Override
  public MemoryBudget memory() {
    return memory;
  }

  @Override
  public OptionalLong historyRevisions() {
    return OptionalLong.of(4);
  }

  @Override
  public StoreStatistics storeStatistics() {
    return new StoreStatistics(
        5,
        -1,
        0,
        3,
        0,
        new StoreStatistics.Operations(0, 8, 0, 0, 0),
        new WatchStatistics(1, 4, 2, 0, 0, 0));
  }

  @Override
  public boolean awaitReady(Duration timeout) {
    return true;
  }

  @Override
  public CompletableFuture<Void> terminated() {
    return terminated;
  }

  @Override
  public void close() {
    closes.incrementAndGet();
    terminated.complete(null);
  }

  @Override
  public void finalizeUpgradesAfter(Duration time) {
    throw MetastoreException.of(ErrorCode.NOT_CAPABLE);
  }

  @Override
  public CompletableFuture<PeerResponse> ask(
      long member, PeerRequest.Builder request, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE));
  }

  @Override
  public boolean isInstance() {
    return false;
  }

  @Override
  public boolean isLagging() {
    return false;
  }

  @Override
  public boolean staysLearner() {
    return !isReplica() && consensus().learner();
  }

  @Override
  public int requestBytesMax() {
    return TuningOptions.DEFAULTS.limits().requestBytesMax();
  }

  @Override
  public OwnReport report() {
    return OwnReport.empty();
  }

  @Override
  public Map<Path, Instant> authorityExpiries() {
    return Map.of();
  }
}
