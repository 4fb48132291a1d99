package io.metastore.core;

import static io.metastore.core.Texts.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.StorageSizes;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.compact.Compactor;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.consensus.Reply;
import io.metastore.core.lease.LeaseExpirer;
import io.metastore.core.lease.LeasePeers;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.quota.MemoryGuard;
import io.metastore.core.quota.Quota;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchHubOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

/**
 * Test rig for the façade: a state machine on a real engine, and a consensus that applies proposals
 * at once. Belongs to one thread.
 */
final class StoreRig implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(3);
  static final int REQUEST_BYTES_MAX = 100;

  /** Consensus that applies proposals at once. The test decides when barriers pass. */
  final class FakeConsensus implements LocalProposals {
    final List<Proposal> proposals = new ArrayList<>();
    final List<Duration> timeouts = new ArrayList<>();
    final Deque<CompletableFuture<Void>> barriers = new ArrayDeque<>();
    ConsensusStatus status = new ConsensusStatus(11, 12, 12, 4, 100, 99, false);
    private Optional<Proposal> running = Optional.empty();
    private Optional<Reply> reply = Optional.empty();
    private long index;
    private Optional<Runnable> before = Optional.empty();

    /** Runs an event immediately before the next proposal is applied. */
    void before(Runnable event) {
      before = Optional.of(event);
    }

    Consensus ports() {
      return new Consensus(
          (proposal, timeout, ticket) -> propose(proposal, timeout),
          timeout -> readBarrier(),
          this::status,
          InstantSource.system());
    }

    CompletableFuture<Reply> propose(Proposal proposal, Duration timeout) {
      proposals.add(proposal);
      timeouts.add(timeout);
      Optional<Runnable> event = before;
      before = Optional.empty();
      event.ifPresent(Runnable::run);
      running = Optional.of(proposal);
      EntryCodec.Header header = new EntryCodec.Header(1, ++index);
      machine.apply(
          List.of(
              new Commit(
                  index,
                  4,
                  List.of(ByteBuffer.wrap(EntryCodec.encode(header, List.of(proposal)))))));
      return CompletableFuture.completedFuture(reply.orElseThrow());
    }

    CompletableFuture<Void> readBarrier() {
      CompletableFuture<Void> barrier = new CompletableFuture<>();
      barriers.add(barrier);
      return barrier;
    }

    ConsensusStatus status() {
      return status;
    }

    @Override
    public Optional<List<Proposal>> find(EntryCodec.Header entry) {
      return running.map(List::of);
    }

    @Override
    public void replied(EntryCodec.Header entry, List<Reply> replies) {
      reply = Optional.of(replies.getFirst());
    }
  }

  final FakeConsensus consensus = new FakeConsensus();
  final Deque<Runnable> scans = new ArrayDeque<>();
  final CompletableFuture<Void> reclaimed = new CompletableFuture<>();
  int reclaims;
  final SlowDisk disk;
  final CountingEngine engine;
  final PublishedStore published;
  StateMachine machine;
  // The guard of the façades that are created next.
  MemoryGuard memory;
  final ReplicatedStore store;

  StoreRig(Path directory) throws IOException {
    disk = new SlowDisk(Engines.open(directory));
    engine = new CountingEngine(disk);
    published = PublishedStore.open(engine, disk.readers());
    machine =
        StateMachine.of(engine, published, consensus, ApplyListeners.NONE, MemoryBudget.ofHeap());
    memory = new MemoryGuard(Long.MAX_VALUE, null, published::acquire, () -> 0);
    store = over(scans::add);
  }

  /** Continues with a state machine that has listeners. */
  void listen(ApplyListeners listeners) {
    machine = StateMachine.of(engine, published, consensus, listeners, MemoryBudget.ofHeap());
  }

  /** Returns the façade with an executor for its scans. */
  ReplicatedStore over(Executor executor) {
    return over(executor, Quota.UNLIMITED);
  }

  /** Returns the façade of a member that has no space left. */
  ReplicatedStore withoutSpace() {
    return over(scans::add, 1);
  }

  /** Returns a façade for large requests and replies that scans on the calling thread. */
  ReplicatedStore withLargeRequests(LargeReplies replies, long replyBytesMax) {
    return new ReplicatedStore(
        parts(
            Runnable::run,
            Quota.UNLIMITED,
            new ReplicatedStore.Settings(2, 1 << 20, 128, "3.6.5", replyBytesMax, 0)),
        replies,
        () -> false);
  }

  /** Returns the façade of a member that limits the length of keys. */
  ReplicatedStore withKeyLimit(int bytes) {
    return new ReplicatedStore(
        parts(
            Runnable::run,
            Quota.UNLIMITED,
            new ReplicatedStore.Settings(2, 1 << 20, 128, "3.6.5", 1 << 20, bytes)),
        new LargeReplies(
            Runnable::run, Runnable::run, LargeReplies.Limits.of(MemoryBudget.ofHeap())),
        () -> false);
  }

  private ReplicatedStore over(Executor executor, long quotaBytes) {
    return new ReplicatedStore(
        parts(
            executor,
            quotaBytes,
            new ReplicatedStore.Settings(
                2,
                REQUEST_BYTES_MAX,
                128,
                "3.6.5",
                MemoryBudget.ofHeap().bytes(MemoryShare.REPLY),
                0)),
        new LargeReplies(Runnable::run, executor, LargeReplies.Limits.of(MemoryBudget.ofHeap())),
        () -> false);
  }

  private ReplicatedStore.Parts parts(
      Executor executor, long quotaBytes, ReplicatedStore.Settings settings) {
    return new ReplicatedStore.Parts(
        published,
        consensus.ports(),
        watches(),
        leases(),
        executor,
        new ReplicatedStore.Maintenance(
            () -> new StorageSizes(500, 200),
            new Compactor(
                published::acquire, System::nanoTime, anyState -> true, () -> Long.MAX_VALUE),
            new Quota(
                quotaBytes, () -> 500, System::nanoTime, (cost, quota) -> false, this::reclaim),
            memory,
            Engines.snapshots(published::acquire),
            wait -> CompletableFuture.completedFuture(true)),
        settings);
  }

  private CompletableFuture<Void> reclaim() {
    reclaims++;
    return reclaimed;
  }

  /** Returns a hub without watchers. */
  private WatchHub watches() {
    return WatchHub.open(
        published,
        revision -> ResponseHeader.getDefaultInstance(),
        WatchHubOptions.of(Duration.ofMinutes(10), REQUEST_BYTES_MAX),
        MemoryBudget.ofHeap());
  }

  /** Returns a renewer for tests without leases. */
  private LeaseRenewer leases() {
    LeaseExpirer expirer =
        new LeaseExpirer(
            consensus.ports(),
            published::acquire,
            Duration.ofSeconds(1),
            Duration.ZERO,
            () -> 0,
            NodeMetrics.NONE);
    return new LeaseRenewer(
        consensus.ports(), expirer, LeasePeers.NONE, TestTimer.SHARED, NodeMetrics.NONE);
  }

  static PutRequest.Builder put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  static ErrorCode refusal(CompletableFuture<?> future) {
    assertTrue(future.isDone(), "the call is not finished");
    ExecutionException thrown = assertThrows(ExecutionException.class, future::get);
    return assertInstanceOf(MetastoreException.class, thrown.getCause()).code();
  }

  void put(String key) throws Exception {
    store.put(put(key, "value").build(), TIMEOUT).get();
  }

  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(11)
        .setMemberId(12)
        .setRaftTerm(4)
        .setRevision(revision)
        .build();
  }

  /** Runs all waiting scans, of which there may be none. */
  void scan() {
    for (Runnable scan = scans.poll(); scan != null; scan = scans.poll()) {
      scan.run();
    }
  }

  /** Closes the rig and checks that no view was left open. */
  @Override
  public void close() {
    machine.close();
    // The thread that loads a list's values ahead holds a view of its own.
    disk.awaitGets();
    assertEquals(0, engine.openViews());
    engine.close();
  }
}
