package io.metastore.core.lock;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.StorageEngine;
import io.metastore.core.Engines;
import io.metastore.core.ReplicatedStore;
import io.metastore.core.TestTimer;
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
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.quota.MemoryGuard;
import io.metastore.core.quota.Quota;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.task.TaskScope;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchHubOptions;
import io.metastore.testkit.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;

/** Store with watches and a consensus that applies proposals at once. Thread-safe. */
final class LockRig implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final FakeConsensus consensus = new FakeConsensus();
  private final TaskScope scope = TaskScope.open("lock-rig");
  private final StorageEngine engine;
  private final WatchHub hub;
  private final StateMachine machine;
  final ReplicatedStore store;

  LockRig(Path directory) throws Exception {
    engine = Engines.open(directory);
    PublishedStore published = PublishedStore.open(engine);
    hub =
        WatchHub.open(
            published,
            revision -> consensus.status().header(revision),
            WatchHubOptions.of(Duration.ofHours(1), 1 << 20),
            MemoryBudget.ofHeap());
    LeaseExpirer expirer =
        new LeaseExpirer(
            consensus.ports(),
            published::acquire,
            Duration.ofSeconds(1),
            Duration.ZERO,
            () -> 0,
            NodeMetrics.NONE);
    machine =
        StateMachine.of(
            engine,
            published,
            consensus,
            new ApplyListeners(List.of(hub), expirer::applied, changes -> {}, () -> {}),
            MemoryBudget.ofHeap());
    hub.start(scope);
    scope.fork("expirer", expirer::run);
    store =
        new ReplicatedStore(
            new ReplicatedStore.Parts(
                machine,
                consensus.ports(),
                hub,
                new LeaseRenewer(
                    consensus.ports(),
                    expirer,
                    LeasePeers.NONE,
                    TestTimer.SHARED,
                    NodeMetrics.NONE),
                Runnable::run,
                new ReplicatedStore.Maintenance(
                    engine::sizes,
                    new Compactor(
                        machine::acquire, () -> 0, anyState -> true, () -> Long.MAX_VALUE),
                    new Quota(Quota.UNLIMITED, () -> 0, () -> 0),
                    new MemoryGuard(Long.MAX_VALUE, null, machine::acquire, () -> 0),
                    Engines.snapshots(machine::acquire),
                    wait -> CompletableFuture.completedFuture(true)),
                new ReplicatedStore.Settings(
                    2, 1 << 20, 128, "3.6.0", MemoryBudget.ofHeap().bytes(MemoryShare.REPLY), 0)),
            new LargeReplies(
                Runnable::run, Runnable::run, LargeReplies.Limits.of(MemoryBudget.ofHeap())),
            () -> false);
  }

  /** Returns the reply to the last proposal. Call it on the thread that has proposed. */
  Reply lastReply() {
    return consensus.replies.getFirst();
  }

  /** Makes the next proposal fail with a code. */
  void failProposal(ErrorCode code) {
    consensus.proposalFailures.add(code);
  }

  /** Delays the next proposal until the returned future is completed. */
  CompletableFuture<Void> delayProposal() {
    CompletableFuture<Void> arrival = new CompletableFuture<>();
    consensus.delays.add(arrival);
    return arrival;
  }

  /**
   * Deletes a key, and keeps the waiter behind it from its next look until the future completes.
   */
  CompletableFuture<Void> deleteBeforeLaggingWaiter(String key) throws Exception {
    CompletableFuture<Void> barrier = new CompletableFuture<>();
    consensus.barriers.add(barrier);
    delete(key);
    Await.until("the waiter looks", consensus.barriers::isEmpty);
    return barrier;
  }

  /** Compacts the whole history. */
  void compact() throws Exception {
    long revision = machine.state().revision();
    done(store.compact(CompactionRequest.newBuilder().setRevision(revision).build(), TIMEOUT));
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** Returns the outcome of a call, for which this waits. */
  static <R> R done(CompletableFuture<R> call) throws Exception {
    try {
      return call.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError("the call still waits", e);
    }
  }

  /** Returns the error code of a call, for which this waits. */
  static ErrorCode refusal(CompletableFuture<?> call) throws Exception {
    try {
      throw new AssertionError("the call succeeded: " + done(call));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MetastoreException refused) {
        return refused.code();
      }
      throw e;
    }
  }

  void grant(long lease) throws Exception {
    done(store.leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build(), TIMEOUT));
  }

  void revoke(long lease) throws Exception {
    done(store.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build(), TIMEOUT));
  }

  void delete(String key) throws Exception {
    done(store.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build(), TIMEOUT));
  }

  /** Returns all keys in the order of their creation. */
  List<String> keys() {
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(bytes("\0"))
            .setRangeEnd(bytes("\0"))
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSerializable(true)
            .build();
    return store.range(all, TIMEOUT).join().getKvsList().stream()
        .map(KeyValue::getKey)
        .map(ByteString::toStringUtf8)
        .toList();
  }

  /** Waits until the store has exactly these keys, in the order of their creation. */
  void awaitKeys(String... keys) {
    Await.until("the keys are " + List.of(keys), () -> keys().equals(List.of(keys)));
  }

  /** Waits until the hub has this number of watches. */
  void awaitWatches(long count) {
    Await.until("there are " + count + " watches", () -> hub.statistics().watches() == count);
  }

  @Override
  public void close() {
    hub.close();
    scope.close();
    machine.close();
    engine.close();
  }

  private final class FakeConsensus implements LocalProposals {
    final Queue<CompletableFuture<Void>> delays = new ConcurrentLinkedQueue<>();
    final Queue<CompletableFuture<Void>> barriers = new ConcurrentLinkedQueue<>();
    final Queue<ErrorCode> proposalFailures = new ConcurrentLinkedQueue<>();
    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by lock, as are the fields below.
    private List<Proposal> running = List.of();
    private List<Reply> replies = List.of();
    private long index;

    Consensus ports() {
      return new Consensus(
          (proposal, timeout, ticket) -> propose(proposal),
          timeout -> readBarrier(),
          this::status,
          InstantSource.system());
    }

    CompletableFuture<Reply> propose(Proposal proposal) {
      CompletableFuture<Void> delay = delays.poll();
      return delay == null ? apply(proposal) : delay.thenCompose(arrived -> apply(proposal));
    }

    private CompletableFuture<Reply> apply(Proposal proposal) {
      ErrorCode failure = proposalFailures.poll();
      if (failure != null) {
        return CompletableFuture.failedFuture(MetastoreException.of(failure));
      }
      Reply reply;
      lock.lock();
      try {
        running = List.of(proposal);
        byte[] entry = EntryCodec.encode(new EntryCodec.Header(1, ++index), running);
        machine.apply(List.of(new Commit(index, 1, List.of(ByteBuffer.wrap(entry)))));
        reply = replies.getFirst();
      } finally {
        lock.unlock();
      }
      return CompletableFuture.completedFuture(reply);
    }

    @Override
    public Optional<List<Proposal>> find(EntryCodec.Header entry) {
      return Optional.of(running);
    }

    @Override
    public void replied(EntryCodec.Header entry, List<Reply> given) {
      replies = given;
    }

    CompletableFuture<Void> readBarrier() {
      CompletableFuture<Void> delayed = barriers.poll();
      return delayed == null ? CompletableFuture.completedFuture(null) : delayed;
    }

    ConsensusStatus status() {
      return new ConsensusStatus(1, 7, 7, 1, index, index, false);
    }
  }
}
