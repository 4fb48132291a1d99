package io.metastore.app.grpc;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.app.account.Accounts;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.auth.Logins;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.MirrorGrpc;
import io.metastore.app.grpc.stub.UpgradeGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.app.http.UnsentReplies;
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
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.MoveLeaderResponse;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.task.ScopeTimer;
import io.metastore.protocol.EtcdHash;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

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
  private final OpenStreams streams;
  private final WatchMethod watch;
  private final BidiMethod<LeaseKeepAliveRequest, LeaseKeepAliveResponse> keepAlive;
  private final LockServices locks;
  private final AuthService auth;
  private final HealthStatusManager health = new HealthStatusManager();
  private final CallMemoryLimit open;
  private final IncomingRequests incoming;
  private final UntakenResponses untaken;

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
    incoming = new IncomingRequests(memory.pool(MemoryShare.REQUESTS));
    Executor later =
        check -> {
          var unused = timer.delay(SlowReaders.CHECK_INTERVAL).thenRun(check);
        };
    untaken =
        new UntakenResponses(memory.pool(MemoryShare.UNTAKEN_RESPONSES), callers::account, later);
    this.stores = stores;
    this.methods =
        new Methods(
            callers,
            learner,
            leaderKnown,
            ReceiveLimit.of(limits.requestBytesMax(), memory.pool(MemoryShare.MESSAGES)),
            new Deliveries(memory.pool(MemoryShare.UNSENT_REPLIES), later),
            limits.requestTimeout(),
            metrics);
    streams = new OpenStreams(leaderKnown, limits.electionTimeout());
    watch = new WatchMethod(methods.served(WatchGrpc.getWatchMethod()), streams);
    keepAlive =
        new BidiMethod<>(
            methods.served(LeaseGrpc.getLeaseKeepAliveMethod()),
            methods.stored(MetadataStore::leaseKeepAlive),
            streams);
    locks = new LockServices(methods, streams, timer);
    auth = new AuthService(stores.logins());
  }

  /**
   * Returns the size of the longest message that the port must accept. It is larger than the limit
   * of the services, so that they can refuse a message with etcd's error text.
   */
  public static int messageBytesMax(int requestBytesMax) {
    return ReceiveLimit.portBytesMax(requestBytesMax);
  }

  /** Returns the limit for partly received requests, to be registered with the port. */
  public ServerStreamTracer.Factory incoming() {
    return incoming;
  }

  /** Returns the limit for unsent replies, which HTTP shares. */
  public UnsentReplies unsentReplies() {
    return methods.deliveries().unsent();
  }

  /** Returns the services, to be registered with the port. */
  public List<ServerServiceDefinition> definitions() {
    List<ServerServiceDefinition> all = new ArrayList<>();
    for (ServerServiceDefinition service :
        List.of(
            lease(),
            cluster(),
            auth.definition(methods),
            locks.lock(),
            new OverviewService(stores).definition(methods),
            mirror(),
            upgrade())) {
      all.add(ServerInterceptors.intercept(service, open));
    }
    // Services with streams of large responses.
    for (ServerServiceDefinition service :
        List.of(kv(), watch(), maintenance(), locks.election())) {
      all.add(ServerInterceptors.intercept(service, untaken, open));
    }
    all.add(ServerInterceptors.intercept(health.getHealthService().bindService(), open));
    return all;
  }

  /** Sets the status of the health service. */
  public void setHealthy(boolean healthy) {
    health.setStatus("", healthy ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  /** Sets the health service to NOT_SERVING for good, refuses logins, and ends all streams. */
  public void stopServing() {
    health.enterTerminalState();
    auth.stop();
    streams.stop();
  }

  /** Tries to end the watches and renewals of clients that were asked to reconnect. */
  public void handOverStreams() {
    streams.handOver();
  }

  /** Ends the background tasks of the services. */
  @Override
  public void close() {
    streams.close();
    methods.deliveries().close();
  }

  private ServerServiceDefinition kv() {
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME);
    methods.addListing(service, KVGrpc.getRangeMethod(), MetadataStore::openRange);
    methods.addListing(service, KVGrpc.getPutMethod(), MetadataStore::openPut);
    methods.addListing(service, KVGrpc.getDeleteRangeMethod(), MetadataStore::openDeleteRange);
    methods.addListing(service, KVGrpc.getTxnMethod(), MetadataStore::openTxn);
    methods.addStored(service, KVGrpc.getCompactMethod(), MetadataStore::compact);
    service.addMethod(
        RequestMarshaller.reading(KVGrpc.getRangeStreamMethod()),
        KeyStreamSource.handler(methods.served(KVGrpc.getRangeStreamMethod()), streams));
    return service.build();
  }

  private ServerServiceDefinition watch() {
    return ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
        .addMethod(RequestMarshaller.reading(WatchGrpc.getWatchMethod()), watch)
        .build();
  }

  private ServerServiceDefinition lease() {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME);
    methods.addStored(service, LeaseGrpc.getLeaseGrantMethod(), MetadataStore::leaseGrant);
    methods.addStored(service, LeaseGrpc.getLeaseRevokeMethod(), MetadataStore::leaseRevoke);
    methods.addStored(
        service, LeaseGrpc.getLeaseTimeToLiveMethod(), MetadataStore::leaseTimeToLive);
    methods.addStored(service, LeaseGrpc.getLeaseLeasesMethod(), MetadataStore::leaseLeases);
    service.addMethod(RequestMarshaller.reading(LeaseGrpc.getLeaseKeepAliveMethod()), keepAlive);
    return service.build();
  }

  private ServerServiceDefinition cluster() {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(ClusterGrpc.SERVICE_NAME);
    ClusterStore cluster = stores.cluster();
    methods.add(
        service,
        ClusterGrpc.getMemberAddMethod(),
        change((caller, request, timeout) -> cluster.as(caller).memberAdd(request, timeout)));
    methods.add(
        service,
        ClusterGrpc.getMemberRemoveMethod(),
        change((caller, request, timeout) -> cluster.as(caller).memberRemove(request, timeout)));
    methods.add(
        service,
        ClusterGrpc.getMemberUpdateMethod(),
        change((caller, request, timeout) -> cluster.as(caller).memberUpdate(request, timeout)));
    methods.add(
        service,
        ClusterGrpc.getMemberPromoteMethod(),
        change((caller, request, timeout) -> cluster.as(caller).memberPromote(request, timeout)));
    // The barrier precedes the check, as in etcd, so a client without a token can probe a member.
    methods.add(
        service,
        ClusterGrpc.getMemberListMethod(),
        (caller, request, timeout) ->
            cluster
                .memberList(request, timeout)
                .thenApply(
                    members -> {
                      methods.callers().permissions(caller).requireUser();
                      return members;
                    }));
    return service.build();
  }

  private ServerServiceDefinition maintenance() {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(MaintenanceGrpc.SERVICE_NAME);
    MetadataStore store = stores.store();
    Callers callers = methods.callers();
    methods
        .admittedAtOnce()
        .add(
            service,
            MaintenanceGrpc.getStatusMethod(),
            callers.requiring(
                Permissions::requireUser,
                (caller, request, timeout) -> CompletableFuture.completedFuture(store.status())));
    methods.addQueued(
        service,
        MaintenanceGrpc.getAlarmMethod(),
        ticket ->
            (caller, request, timeout) -> {
              if (request.getAction() == AlarmRequest.AlarmAction.GET) {
                callers.permissions(caller).requireUser();
              } else {
                callers.permissions(caller).requireAdmin();
              }
              return callers.store(caller, ticket).alarm(request, timeout);
            });
    methods.addForAdmins(service, MaintenanceGrpc.getHashMethod(), MetadataStore::hash);
    methods.addForAdmins(
        service,
        MaintenanceGrpc.getHashKVMethod(),
        (own, request, timeout) -> own.hashKv(request, timeout).thenApply(EtcdHash::forClients));
    methods.add(service, MaintenanceGrpc.getMoveLeaderMethod(), moveLeader());
    methods.addForAdmins(service, MaintenanceGrpc.getDowngradeMethod(), MetadataStore::downgrade);
    // etcd's response has no header either.
    methods.add(
        service,
        MaintenanceGrpc.getDefragmentMethod(),
        admin(
            (caller, request, timeout) ->
                store
                    .defragment(timeout)
                    .thenApply(done -> DefragmentResponse.getDefaultInstance())));
    ServedMethod served = methods.served(MaintenanceGrpc.getSnapshotMethod());
    service.addMethod(
        RequestMarshaller.reading(MaintenanceGrpc.getSnapshotMethod()),
        (call, headers) ->
            new ServerStreamMethod<>(
                    served,
                    call,
                    headers,
                    (caller, ticket, request) -> snapshot(caller, request),
                    SnapshotStream::isLast,
                    streams)
                .start());
    return service.build();
  }

  private ServerServiceDefinition mirror() {
    var service = ServerServiceDefinition.builder(MirrorGrpc.SERVICE_NAME);
    methods.addForAdmins(service, MirrorGrpc.getChangeMethod(), MetadataStore::mirror);
    return service.build();
  }

  private ServerServiceDefinition upgrade() {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(UpgradeGrpc.SERVICE_NAME);
    Upgrades upgrades = stores.upgrades();
    methods.add(
        service,
        UpgradeGrpc.getStatusMethod(),
        change((caller, request, timeout) -> upgrades.status(timeout)));
    methods.add(
        service,
        UpgradeGrpc.getFinalizeUpgradeMethod(),
        change((caller, request, timeout) -> upgrades.finalizeUpgrade(timeout)));
    return service.build();
  }

  private ServerStreamMethod.Source<SnapshotResponse> snapshot(
      Identity caller, SnapshotRequest request) {
    try {
      methods.callers().permissions(caller).requireAdmin();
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
                  methods.callers().permissions(caller).requireAdmin();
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
