package io.metastore.app.grpc;

import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.metastore.api.ClusterOperation;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.app.account.Account;
import io.metastore.app.account.Accounts;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.auth.Logins;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.MirrorGrpc;
import io.metastore.app.grpc.stub.QuotasGrpc;
import io.metastore.app.grpc.stub.UpgradeGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.app.http.UnreadResponses;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import io.metastore.core.backup.send.SnapshotStream;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.member.Upgrades;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.DefragmentResponse;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.MoveLeaderResponse;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.EtcdHash;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * gRPC services of a server. Thread-safe.
 *
 * <p>The store authorises calls on keys and leases. Every other method declares the role that it
 * requires here (behaviour 73 of the contract). CallNeedsTest has the table of all methods. All
 * methods but Status and the health service wait until the stores are current.
 */
public final class EtcdServices implements AutoCloseable {
  private final Stores stores;
  private final Methods methods;
  private final AuthService auth;
  private final HealthStatusManager health = new HealthStatusManager();
  private final CallMemoryLimit open;

  /**
   * Stores that execute the calls.
   *
   * @param store keys and leases, without restriction of permissions
   * @param cluster members
   * @param upgrades the cluster version
   * @param logins users, their passwords and tokens
   * @param currency says when clients may be authorised against them
   * @param reports the state of this member and of the others
   * @param audit log of what the clients do
   */
  public record Stores(
      MetadataStore store,
      ClusterStore cluster,
      Upgrades upgrades,
      Logins logins,
      Currency currency,
      OverviewSource reports,
      AuditLog audit) {}

  /**
   * Creates the services of a node.
   *
   * @param learner true while this member is a learner, which serves few methods
   * @param leaderKnown true while the cluster has a leader
   * @param metrics counters of the calls
   */
  public EtcdServices(
      Stores stores,
      BooleanSupplier learner,
      BooleanSupplier leaderKnown,
      ServiceLimits limits,
      ScopeTimer timer,
      CallMetrics metrics,
      Accounts accounts) {
    MemoryBudget memory = limits.memory();
    var callers = new Callers(stores, accounts);
    open = new CallMemoryLimit(memory, callers);
    Executor later =
        check -> {
          var _ = timer.delay(SlowReaders.CHECK_INTERVAL).thenRun(check);
        };
    var resources =
        new CallResources(
            new IncomingRequests(
                limits.requestBytesMax(),
                stores.store().txnOpsMax(),
                memory.pool(MemoryShare.REQUESTS),
                memory.pool(MemoryShare.MESSAGES)),
            new UnreadResponses(memory.pool(MemoryShare.UNSENT_REPLIES), later),
            new UnreadResponses(memory.pool(MemoryShare.UNTAKEN_RESPONSES), later),
            StreamWindow.exemptions(memory.pool(MemoryShare.UNTAKEN_RESPONSES)),
            new OpenStreams(leaderKnown, limits.electionTimeout()),
            TaskScope.openIndependent("large-replies"));
    this.stores = stores;
    methods =
        new Methods(
            callers,
            learner,
            leaderKnown,
            resources,
            limits.requestTimeout(),
            metrics,
            new LinkedHashMap<>());
    auth = new AuthService(methods, stores.logins());
    auth.addMethods();
    new LockServices(methods, timer).addMethods();
    new OverviewService(stores).addTo(methods);
    addKeys();
    addLeases();
    addCluster();
    addMaintenance(timer);
    addUpgrade();
    addQuotas();
  }

  /**
   * Returns the size of the longest message that the port must accept. It is larger than the limit
   * of the services, so that they can refuse a message with etcd's error text.
   */
  public static int messageBytesMax(int requestBytesMax) {
    return IncomingRequests.portBytesMax(requestBytesMax);
  }

  /** Returns the limit for partly received requests, to be registered with the port. */
  public ServerStreamTracer.Factory incoming() {
    return methods.resources().requests();
  }

  /** Returns the limits of one request, for the decoders of HTTP. */
  public RequestLimits requestLimits() {
    return methods.resources().requests().limits();
  }

  /** Returns the account of a request, with the user that its credentials prove. */
  public Account account(Attributes connection, Metadata headers) {
    return methods.callers().account(connection, headers);
  }

  /** Returns the limit for unsent replies, which HTTP shares. */
  public UnreadResponses unsentReplies() {
    return methods.resources().replies();
  }

  /** Returns the services, to be registered with the port. */
  public List<ServerServiceDefinition> definitions() {
    return Stream.concat(
            methods.services().values().stream().map(ServerServiceDefinition.Builder::build),
            Stream.of(
                RequestMarshaller.readingHealth(
                    health.getHealthService().bindService(), requestLimits())))
        .map(service -> ServerInterceptors.intercept(service, open))
        .toList();
  }

  /** Sets the status of the health service. */
  public void setHealthy(boolean healthy) {
    health.setStatus("", healthy ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  /** Sets the health service to NOT_SERVING for good, refuses logins, and ends all streams. */
  public void stopServing() {
    health.enterTerminalState();
    auth.stop();
    methods.resources().streams().stop();
  }

  /** Tries to end the watches and renewals of clients that were asked to reconnect. */
  public void handOverStreams() {
    methods.resources().streams().handOver();
  }

  /** Ends the background tasks of the services. */
  @Override
  public void close() {
    methods.resources().streams().close();
    methods.resources().transfers().close();
  }

  private void addKeys() {
    methods.addListing(KVGrpc.getRangeMethod(), MetadataStore::openRange);
    methods.addListing(KVGrpc.getPutMethod(), MetadataStore::openPut);
    methods.addListing(KVGrpc.getDeleteRangeMethod(), MetadataStore::openDeleteRange);
    methods.addListing(KVGrpc.getTxnMethod(), MetadataStore::openTxn);
    methods.addStored(KVGrpc.getCompactMethod(), MetadataStore::compact);
    methods.addStream(
        KVGrpc.getRangeStreamMethod(),
        (caller, call, request) ->
            new KeyStreamSource(call.store(caller).rangeStream(request, call.reader())),
        message -> message.getRangeResponse().hasHeader());
    methods.addCalls(WatchGrpc.getWatchMethod(), WatchMethod::new);
    methods.addForAdmins(MirrorGrpc.getChangeMethod(), MetadataStore::mirror);
  }

  private void addLeases() {
    methods.addStored(LeaseGrpc.getLeaseGrantMethod(), MetadataStore::leaseGrant);
    methods.addStored(LeaseGrpc.getLeaseRevokeMethod(), MetadataStore::leaseRevoke);
    methods.addStored(LeaseGrpc.getLeaseTimeToLiveMethod(), MetadataStore::leaseTimeToLive);
    methods.addStored(LeaseGrpc.getLeaseLeasesMethod(), MetadataStore::leaseLeases);
    var renew = methods.stored(MetadataStore::leaseKeepAlive);
    AtomicInteger pending = new AtomicInteger();
    methods.addCalls(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        (all, counters, call, headers) ->
            new BidiMethod<>(all, counters, call, headers, renew, pending));
  }

  private void addCluster() {
    ClusterStore cluster = stores.cluster();
    methods.add(
        ClusterGrpc.getMemberAddMethod(),
        change((caller, request, timeout) -> cluster.as(caller).memberAdd(request, timeout)));
    methods.add(
        ClusterGrpc.getMemberRemoveMethod(),
        change((caller, request, timeout) -> cluster.as(caller).memberRemove(request, timeout)));
    methods.add(
        ClusterGrpc.getMemberUpdateMethod(),
        change((caller, request, timeout) -> cluster.as(caller).memberUpdate(request, timeout)));
    methods.add(
        ClusterGrpc.getMemberPromoteMethod(),
        change((caller, request, timeout) -> cluster.as(caller).memberPromote(request, timeout)));
    // The barrier precedes the check, as in etcd, so a client without a token can probe a member.
    methods.add(
        ClusterGrpc.getMemberListMethod(),
        (caller, request, timeout) ->
            cluster
                .memberList(request, timeout)
                .thenApply(
                    members -> {
                      methods.callers().permissions(caller).requireUser();
                      return members;
                    }));
  }

  private void addMaintenance(ScopeTimer timer) {
    MetadataStore store = stores.store();
    Callers callers = methods.callers();
    methods
        .admittedAtOnce()
        .add(
            MaintenanceGrpc.getStatusMethod(),
            callers.requiring(
                Permissions::requireUser,
                (caller, request, timeout) -> CompletableFuture.completedFuture(store.status())));
    methods.addQueued(
        MaintenanceGrpc.getAlarmMethod(),
        call ->
            (caller, request, timeout) -> {
              if (request.getAction() == AlarmRequest.AlarmAction.GET) {
                callers.permissions(caller).requireUser();
              } else {
                callers.permissions(caller).requireAdmin();
              }
              return call.store(caller).alarm(request, timeout);
            });
    methods.addOperation(
        ClusterOperation.HASH, MaintenanceGrpc.getHashMethod(), MetadataStore::hash);
    methods.addOperation(
        ClusterOperation.HASH,
        MaintenanceGrpc.getHashKVMethod(),
        (own, request, timeout) -> own.hashKv(request, timeout).thenApply(EtcdHash::forClients));
    methods.add(MaintenanceGrpc.getMoveLeaderMethod(), moveLeader());
    methods.addForAdmins(MaintenanceGrpc.getDowngradeMethod(), MetadataStore::downgrade);
    methods.addQueued(
        MaintenanceGrpc.getDefragmentMethod(),
        call ->
            callers.requiring(
                may -> may.requireOperation(ClusterOperation.DEFRAGMENT),
                (caller, request, timeout) -> defragment(timeout, call.deadline, timer)));
    methods.addStream(
        MaintenanceGrpc.getSnapshotMethod(),
        (caller, call, request) -> snapshot(caller, request),
        SnapshotStream::isLast);
  }

  /** Answers before the client's deadline, because the default one of etcdctl is only 5 s. */
  private CompletableFuture<DefragmentResponse> defragment(
      Duration timeout, @Nullable Deadline deadline, ScopeTimer timer) {
    CompletableFuture<Void> impatience =
        deadline == null
            ? new CompletableFuture<>()
            : timer.delay(Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS) / 4 * 3));
    return stores
        .store()
        .defragment(timeout, impatience)
        .whenComplete((done, failure) -> impatience.complete(null))
        // etcd's response has no header either.
        .thenApply(done -> DefragmentResponse.getDefaultInstance());
  }

  private void addQuotas() {
    methods.addForAdmins(QuotasGrpc.getSetMethod(), MetadataStore::quotaSet);
    methods.addForAdmins(QuotasGrpc.getRemoveMethod(), MetadataStore::quotaRemove);
    methods.addStored(QuotasGrpc.getListMethod(), MetadataStore::quotaList);
  }

  private void addUpgrade() {
    Upgrades upgrades = stores.upgrades();
    methods.add(
        UpgradeGrpc.getStatusMethod(),
        change((caller, request, timeout) -> upgrades.status(timeout)));
    methods.add(
        UpgradeGrpc.getFinalizeUpgradeMethod(),
        change((caller, request, timeout) -> upgrades.finalizeUpgrade(timeout)));
  }

  private ServerStreamMethod.Source<SnapshotResponse> snapshot(
      Identity caller, SnapshotRequest request) {
    try {
      methods.callers().permissions(caller).requireOperation(ClusterOperation.SNAPSHOT);
    } catch (MetastoreException e) {
      return room -> CompletableFuture.failedFuture(e);
    }
    SnapshotStream opened = stores.store().snapshot(request);
    return new ServerStreamMethod.Source<>() {
      @Override
      public CompletableFuture<SnapshotResponse> next(BooleanSupplier hasRoom) {
        // The snapshot may be newer than the users and roles of the first check.
        return opened
            .next()
            .thenApply(
                piece -> {
                  methods.callers().permissions(caller).requireOperation(ClusterOperation.SNAPSHOT);
                  return piece;
                });
      }

      @Override
      public void close() {
        opened.close();
      }
    };
  }

  private <Q, R> UnaryMethod.Action<Q, R> admin(UnaryMethod.Action<Q, R> action) {
    return methods.callers().requiring(Permissions::requireAdmin, action);
  }

  /**
   * Returns an action for a change of the cluster. The leader acts on some of them before an entry
   * is applied, or without one, so a member that lags must not let them pass.
   */
  private <Q, R> UnaryMethod.Action<Q, R> change(UnaryMethod.Action<Q, R> action) {
    return methods.callers().requiringLinearizably(Permissions::requireAdmin, action);
  }

  private UnaryMethod.Action<MoveLeaderRequest, MoveLeaderResponse> moveLeader() {
    UnaryMethod.Action<MoveLeaderRequest, MoveLeaderResponse> move =
        change((caller, request, timeout) -> stores.cluster().moveLeader(request, timeout));
    return admin(
        (caller, request, timeout) ->
            methods.leaderKnown().getAsBoolean()
                ? move.start(caller, request, timeout)
                : CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_LEADER)));
  }
}
