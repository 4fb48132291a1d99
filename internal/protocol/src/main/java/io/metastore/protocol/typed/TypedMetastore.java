package io.metastore.protocol.typed;

import io.metastore.api.Administration;
import io.metastore.api.AsyncMetastore;
import io.metastore.api.Delete;
import io.metastore.api.DeleteResult;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.LeaseStatus;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.PutResult;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.RevisionOrigin;
import io.metastore.api.Status;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.RecipeSlot;
import io.metastore.api.recipe.FunctionScope;
import io.metastore.api.recipe.Namespace;
import io.metastore.api.recipe.RecipeHost;
import io.metastore.api.recipe.RecipeStore;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.task.Failures;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.Call;
import io.metastore.protocol.FixedTermGrants;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Implementation of {@link Metastore} over etcd's messages, for every kind of {@link StorePort}.
 * Thread-safe.
 */
public final class TypedMetastore implements RecipeStore {
  /** Longest timeout that is used. Sums of such times still fit a long in nanoseconds. */
  private static final Duration TIMEOUT_MAX = Duration.ofDays(36_500);

  private final AsyncMetastore async = RecipeStore.super.async();
  private final BlockingCalls calls;
  private final Supplier<List<URI>> endpoints;
  private final Runnable closer;
  private final TaskScope scope;
  private final Set<TypedWatch> watches;
  private final RenewalTimer renewals;
  private final Revocations revocations;
  private final RecipeSlot recipes;
  private final AtomicBoolean closing;
  private final CompletableFuture<Void> closed;
  // Fails when the store stops because of a failure; completes when it is closed before that.
  private final CompletableFuture<Void> ended;

  /**
   * Creates a store.
   *
   * @param port access to the node or the servers
   * @param timeout time limit for each call
   * @param endpoints URLs at which other programs reach the store
   * @param stopped fails when the store behind {@code port} stops because of a failure
   * @param closer closes what {@code port} needs; called once, at the end of {@link #close()}
   */
  public TypedMetastore(
      StorePort port,
      Duration timeout,
      List<URI> endpoints,
      CompletableFuture<Void> stopped,
      Runnable closer) {
    this(port, timeout, () -> endpoints, stopped, closer);
  }

  /** Creates a store whose endpoints may change. */
  public TypedMetastore(
      StorePort port,
      Duration timeout,
      Supplier<List<URI>> endpoints,
      CompletableFuture<Void> stopped,
      Runnable closer) {
    calls = new BlockingCalls(port, timeout, this::requireOpen);
    this.endpoints = endpoints;
    this.closer = closer;
    ended = new CompletableFuture<>();
    scope = TaskScope.open("metastore", ended::completeExceptionally);
    watches = ConcurrentHashMap.newKeySet();
    renewals = new RenewalTimer(scope);
    revocations = new Revocations(scope);
    recipes = new RecipeSlot(time -> renewals.started().delay(time));
    closing = new AtomicBoolean();
    closed = new CompletableFuture<>();
    var _ =
        stopped.handle((done, failure) -> failure != null && ended.completeExceptionally(failure));
  }

  /** Creates another reference to the same store, with its own timeout. */
  private TypedMetastore(TypedMetastore other, Duration timeout) {
    calls = new BlockingCalls(other.calls.port(), timeout, this::requireOpen);
    endpoints = other.endpoints;
    closer = other.closer;
    scope = other.scope;
    watches = other.watches;
    renewals = other.renewals;
    revocations = other.revocations;
    recipes = other.recipes;
    closing = other.closing;
    closed = other.closed;
    ended = other.ended;
  }

  @Override
  public RecipeHost withTimeout(Duration other) {
    if (!other.isPositive()) {
      throw new IllegalArgumentException("a timeout must be positive: " + other);
    }
    return new TypedMetastore(this, other.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : other);
  }

  @Override
  public Metastore namespace(String prefix) {
    return Namespace.of(this, prefix);
  }

  @Override
  public RangeResult range(Range range) {
    return FromMessages.range(
        RefusalDetails.during(range, () -> calls.call(Call.RANGE, ToMessages.range(range))));
  }

  @Override
  public Stream<KeyValue> stream(Range range) {
    requireOpen();
    return RangeSpliterator.stream(calls.port(), range, timeout());
  }

  @Override
  public PutResult put(Put put) {
    FunctionScope.refuseWrite(recipes);
    return FromMessages.put(
        RefusalDetails.during(put, () -> calls.call(Call.PUT, ToMessages.put(put))));
  }

  @Override
  public DeleteResult delete(Delete delete) {
    FunctionScope.refuseWrite(recipes);
    return FromMessages.delete(
        RefusalDetails.during(
            delete, () -> calls.call(Call.DELETE_RANGE, ToMessages.delete(delete))));
  }

  @Override
  public TxnResult txn(Txn txn) {
    FunctionScope.refuseWrite(recipes, txn);
    return FromMessages.txn(
        RefusalDetails.during(txn, () -> calls.call(Call.TXN, ToMessages.txn(txn))));
  }

  @Override
  public Watch watch(WatchOptions options) {
    return watch(options, false);
  }

  /**
   * Opens a watch.
   *
   * @param fragments true to get a large revision in parts, so that it need not fit in memory. The
   *     watch then fails if its connection is lost within a revision
   */
  public Watch watch(WatchOptions options, boolean fragments) {
    TypedWatch watch = openWatch(options, fragments);
    watch.awaitStart(timeout());
    return watch;
  }

  @Override
  public Watch watchWhenAvailable(WatchOptions options) {
    return openWatch(options, false);
  }

  private TypedWatch openWatch(WatchOptions options, boolean fragments) {
    requireOpen();
    TypedWatch watch = TypedWatch.open(calls.port(), options, fragments, watches::remove);
    watches.add(watch);
    // close() sets closing before it reads watches, so either it sees this watch, or closing is
    // seen here.
    if (closing.get() || watch.outcome().isPresent()) {
      watches.remove(watch);
      if (closing.get()) {
        watch.close();
      }
    }
    return watch;
  }

  @Override
  public Lease lease(Duration ttl) {
    long asked = System.nanoTime();
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
    LeaseGrantResponse granted = calls.call(Call.LEASE_GRANT, request);
    long answered = System.nanoTime();
    // The grant may have waited for a member that starts. Its TTL then counts from a renewal.
    if (Duration.ofNanos(answered - asked).multipliedBy(2).toSeconds() >= granted.getTTL()
        && renewLease(granted.getID()).isPresent()) {
      asked = answered;
    }
    TypedLease lease =
        new TypedLease(
            this, calls.port(), granted.getID(), Duration.ofSeconds(granted.getTTL()), asked);
    lease.keepAlive(renewals.started());
    requireOpen();
    return lease;
  }

  @Override
  public long grantLease(long id, Duration ttl) {
    FunctionScope.refuseWrite(recipes);
    LeaseGrantRequest request =
        FixedTermGrants.mark(
            LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl.toSeconds()).build());
    return calls.call(Call.LEASE_GRANT, request).getID();
  }

  @Override
  public Optional<Duration> renewLease(long id) {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    long ttl = calls.call(Call.LEASE_KEEP_ALIVE, request).getTTL();
    return ttl > 0 ? Optional.of(Duration.ofSeconds(ttl)) : Optional.empty();
  }

  @Override
  public List<Long> leases() {
    return calls.call(Call.LEASES, LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
        .map(lease -> lease.getID())
        .toList();
  }

  @Override
  public Optional<LeaseStatus> leaseStatus(long id) {
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
    LeaseTimeToLiveResponse status = calls.call(Call.LEASE_TTL, request);
    return status.getTTL() < 0 ? Optional.empty() : Optional.of(FromMessages.lease(status));
  }

  @Override
  public boolean revokeLease(long id) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
    try {
      calls.call(Call.LEASE_REVOKE, request);
      return true;
    } catch (RefusedException e) {
      if (e.code() == ErrorCode.LEASE_NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }

  /** Revokes a lease that was closed, and repeats that in the background if it fails. */
  void revokeClosed(long id) {
    revocations.revoke(this, id);
  }

  @Override
  public Map<Long, RevisionOrigin> origins(Keys keys, List<Long> revisions) {
    requireOpen();
    return new OriginCalls(calls).origins(keys, revisions);
  }

  @Override
  public long revisionAt(Instant time) {
    return new OriginCalls(calls).revisionAt(time);
  }

  @Override
  public void compact(long revision) {
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    calls.call(Call.COMPACT, request);
  }

  @Override
  public Status status() {
    return FromMessages.status(calls.call(Call.STATUS, StatusRequest.getDefaultInstance()));
  }

  @Override
  public Administration admin() {
    return new TypedAdministration(calls, endpoints, scope);
  }

  @Override
  public AsyncMetastore async() {
    return async;
  }

  @Override
  public boolean isLocalCopy() {
    return calls.port().isLocalCopy();
  }

  @Override
  public List<URI> endpoints() {
    return List.copyOf(endpoints.get());
  }

  @Override
  public Optional<Throwable> failure() {
    return ended.isCompletedExceptionally() ? Optional.of(ended.exceptionNow()) : Optional.empty();
  }

  @Override
  public void awaitEnd() throws InterruptedException {
    try {
      ended.get();
    } catch (ExecutionException e) {
      // The failure is available from failure().
    }
  }

  @Override
  public RecipeSlot recipeSlot() {
    return recipes;
  }

  @Override
  public Duration timeout() {
    return calls.timeout();
  }

  @Override
  public void close() {
    recipes.beforeClose();
    if (!closing.compareAndSet(false, true)) {
      closed.join();
      return;
    }
    List<Runnable> steps = new ArrayList<>();
    watches.forEach(watch -> steps.add(watch::close));
    // The leases end with their timer.
    steps.add(scope::close);
    steps.add(closer);
    try {
      ClosingSteps.runAll(steps);
    } finally {
      ended.complete(null);
      closed.complete(null);
    }
  }

  private void requireOpen() {
    if (closing.get()) {
      throw new RefusedException(ErrorCode.STOPPED, "the store is closed");
    }
    Optional<Throwable> failure = failure();
    if (failure.isPresent()) {
      throw Failures.withCause(
          new RefusedException(
              ErrorCode.STOPPED, "the store has stopped because of a failure: " + failure.get()),
          failure.get());
    }
  }
}
