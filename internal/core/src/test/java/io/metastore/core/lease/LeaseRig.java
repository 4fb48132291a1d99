package io.metastore.core.lease;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.StorageEngine;
import io.metastore.core.Engines;
import io.metastore.core.ReplicatedStore;
import io.metastore.core.TestTimer;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.compact.Compactor;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.LeaseStatus;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.quota.MemoryGuard;
import io.metastore.core.quota.Quota;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchHubOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Test rig for leases: store, state machine and expirer on a real engine, with a consensus and a
 * clock that the test controls.
 */
final class LeaseRig implements AutoCloseable {
  static final int REPLY_BYTES_MAX = 4 << 20;
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  static final Duration ELECTION = Duration.ofSeconds(1);
  static final long TTL_MIN = 2;

  final FakeConsensus consensus = new FakeConsensus();
  final HandClock clock = new HandClock();
  private final StorageEngine engine;
  private final Duration checkpointInterval;
  private StateMachine stateMachine;
  private LeaseExpirer expirer;
  private ReplicatedStore store;

  LeaseRig(Path directory) throws Exception {
    this(directory, Duration.ZERO);
  }

  LeaseRig(Path directory, Duration checkpointInterval) throws Exception {
    this.checkpointInterval = checkpointInterval;
    this.engine = Engines.open(directory);
    start();
  }

  private void start() throws InterruptedException {
    PublishedStore published = PublishedStore.open(engine);
    expirer =
        new LeaseExpirer(
            consensus.ports(),
            published::acquire,
            ELECTION,
            checkpointInterval,
            clock,
            NodeMetrics.NONE);
    stateMachine =
        StateMachine.of(
            engine,
            published,
            consensus,
            new ApplyListeners(List.of(), expirer::applied, changes -> {}, () -> {}),
            MemoryBudget.ofHeap());
    consensus.applyTo(stateMachine);
    store =
        new ReplicatedStore(
            new ReplicatedStore.Parts(
                stateMachine,
                consensus.ports(),
                WatchHub.open(
                    stateMachine,
                    revision -> ResponseHeader.getDefaultInstance(),
                    WatchHubOptions.of(Duration.ofMinutes(10), 1 << 20),
                    MemoryBudget.ofHeap()),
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
                        stateMachine::acquire,
                        System::nanoTime,
                        anyState -> true,
                        () -> Long.MAX_VALUE),
                    new Quota(Quota.UNLIMITED, () -> 0, System::nanoTime),
                    new MemoryGuard(Long.MAX_VALUE, null, stateMachine::acquire, () -> 0),
                    Engines.snapshots(stateMachine::acquire),
                    wait -> CompletableFuture.completedFuture(true)),
                new ReplicatedStore.Settings(TTL_MIN, 1 << 20, 128, "3.6.0", REPLY_BYTES_MAX, 0)),
            new LargeReplies(
                Runnable::run, Runnable::run, LargeReplies.Limits.of(MemoryBudget.ofHeap())),
            () -> false);
    expirer.check();
  }

  /** Restarts the member. Its state in memory is lost, and the log continues in a new term. */
  void restart() throws InterruptedException {
    stateMachine.close();
    consensus.lead();
    start();
  }

  /** Moves the clock forward, with a check at every interval. */
  void pass(Duration time) throws InterruptedException {
    for (Duration left = time; left.isPositive(); left = left.minus(LeaseExpirer.CHECK_INTERVAL)) {
      clock.move(LeaseExpirer.CHECK_INTERVAL);
      check();
    }
  }

  void check() throws InterruptedException {
    expirer.check();
  }

  CompletableFuture<Void> nextChange() {
    return expirer.nextChange();
  }

  boolean checkpointAll(Duration timeout) throws InterruptedException {
    return expirer.checkpointAll(timeout);
  }

  void hold(boolean hold) {
    expirer.hold(hold);
  }

  ReplicatedStore store() {
    return store;
  }

  StateMachine stateMachine() {
    return stateMachine;
  }

  long revision() {
    return stateMachine.state().revision();
  }

  /** Returns the outcome of a call that must be finished. */
  static <R> R now(CompletableFuture<R> future) {
    assertTrue(future.isDone(), "the call is not finished");
    return future.join();
  }

  /**
   * Returns the outcome of a call for which the test has made a new leader. A call without a leader
   * looks for one from time to time, on another thread, so it may not be finished yet.
   */
  static <R> R soon(CompletableFuture<R> future) throws Exception {
    return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  static ErrorCode refusal(CompletableFuture<?> future) {
    assertTrue(future.isDone(), "the call is not finished");
    ExecutionException e = assertThrows(ExecutionException.class, future::get);
    return assertInstanceOf(MetastoreException.class, e.getCause()).code();
  }

  CompletableFuture<LeaseGrantResponse> startGrant(long id, long ttl) {
    return store.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build(), TIMEOUT);
  }

  LeaseGrantResponse grant(long id, long ttl) {
    return now(startGrant(id, ttl));
  }

  CompletableFuture<LeaseRevokeResponse> revoke(long id) {
    return store.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build(), TIMEOUT);
  }

  CompletableFuture<LeaseKeepAliveResponse> startKeepAlive(long id) {
    return store.leaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(id).build(), TIMEOUT);
  }

  long keepAlive(long id) {
    return now(startKeepAlive(id)).getTTL();
  }

  CompletableFuture<LeaseTimeToLiveResponse> startTimeToLive(long id) {
    return store.leaseTimeToLive(
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(), TIMEOUT);
  }

  LeaseTimeToLiveResponse timeToLive(long id) {
    return now(startTimeToLive(id));
  }

  List<String> keysOf(long id) {
    return timeToLive(id).getKeysList().stream().map(ByteString::toStringUtf8).toList();
  }

  List<Long> leases() {
    return now(store.leaseLeases(LeaseLeasesRequest.getDefaultInstance(), TIMEOUT))
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  boolean exists(long id) {
    return leases().contains(id);
  }

  static PutRequest putRequest(String key, long lease) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build();
  }

  void put(String key, long lease) {
    now(store.put(putRequest(key, lease), TIMEOUT));
  }

  void delete(String key) {
    now(
        store.deleteRange(
            DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build(), TIMEOUT));
  }

  /** Returns the lease of a live key; an empty list if the key is not live. */
  List<Long> leaseOf(String key) {
    return now(
            store.range(
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build(), TIMEOUT))
        .getKvsList()
        .stream()
        .map(kv -> kv.getLease())
        .toList();
  }

  @Override
  public void close() {
    stateMachine.close();
    engine.close();
  }

  DecisionReview review() {
    return new DecisionReview(expirer);
  }
}
