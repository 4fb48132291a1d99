package io.metastore.app.grpc;

import com.google.protobuf.ByteString;
import io.metastore.api.ClusterOperation;
import io.metastore.api.storage.KeyRange;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import io.metastore.core.message.CallerReport;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.KeyInterval;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.SignOutResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Overview service: the caller's permissions, the state, events and traffic of all members, the
 * sizes of keys, and the origins of revisions. Thread-safe.
 */
final class OverviewService {
  private final EtcdServices.Stores stores;

  OverviewService(EtcdServices.Stores stores) {
    this.stores = stores;
  }

  /** Adds the methods of the service. */
  void addTo(Methods methods) {
    Methods withoutQuorum = methods.with(methods.callers().withPasswords(stores.logins()));
    withoutQuorum.add(
        OverviewGrpc.getCallerMethod(),
        (caller, request, timeout) -> CompletableFuture.completedFuture(describe(caller)));
    withoutQuorum.add(
        OverviewGrpc.getClusterMethod(),
        methods
            .callers()
            .requiring(
                Permissions::requireUser, (caller, request, timeout) -> cluster(request, timeout)));
    methods.addQueued(
        OverviewGrpc.getSignOutMethod(),
        call ->
            (caller, request, timeout) ->
                methods
                    .callers()
                    .signOut(caller, call.headers, timeout)
                    .thenApply(_ -> SignOutResponse.getDefaultInstance()));
    methods.addOperation(
        ClusterOperation.TOP,
        OverviewGrpc.getTrafficMethod(),
        (store, request, timeout) -> stores.reports().traffic(timeout));
    methods.addStored(OverviewGrpc.getOriginsMethod(), MetadataStore::origins);
    methods.addStored(OverviewGrpc.getRevisionAtMethod(), MetadataStore::revisionAt);
    methods.addStored(OverviewGrpc.getKeySizesMethod(), MetadataStore::keySizes);
  }

  private CompletableFuture<ClusterReport> cluster(OverviewRequest request, Duration timeout) {
    return request.getEventsMax() > 0
        ? stores.reports().events(request.getEventsMax(), timeout)
        : stores.reports().cluster(timeout);
  }

  private CallerReport describe(Identity caller) {
    AuthState state = stores.logins().auth().state();
    Permissions permissions = Permissions.of(state, caller);
    CallerReport.Builder report =
        stores.reports().revisions().toBuilder()
            .setAuthentication(state.enabled())
            .setUser(caller.user())
            .setAdmin(permissions.isAdmin())
            .addAllReadable(intervals(permissions.readable()))
            .addAllWritable(intervals(permissions.writable()));
    state.user(caller.user()).ifPresent(user -> report.addAllRoles(user.getRolesList()));
    permissions.operations().forEach(operation -> report.addOperations(operation.text()));
    return report.build();
  }

  private static List<KeyInterval> intervals(List<KeyRange> ranges) {
    return ranges.stream()
        .map(
            range ->
                KeyInterval.newBuilder()
                    .setKey(ByteString.copyFrom(range.from()))
                    .setEnd(range.to().map(ByteString::copyFrom).orElse(ByteString.EMPTY))
                    .build())
        .toList();
  }
}
