package io.metastore.app.differential;

import static io.metastore.app.differential.CallNeeds.Need.ABSENT;
import static io.metastore.app.differential.CallNeeds.Need.ADMIN;
import static io.metastore.app.differential.CallNeeds.Need.KEYS;
import static io.metastore.app.differential.CallNeeds.Need.NOTHING;
import static io.metastore.app.differential.CallNeeds.Need.TOKEN_IF_ANY;
import static io.metastore.app.differential.CallNeeds.Need.USER;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.ElectionGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AuthDisableRequest;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthRoleDeleteRequest;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGrantPermissionRequest;
import io.metastore.core.message.AuthRoleListRequest;
import io.metastore.core.message.AuthRoleRevokePermissionRequest;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.AuthUserDeleteRequest;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.core.message.AuthUserRevokeRoleRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.CampaignRequest;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DefragmentRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DowngradeRequest;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashRequest;
import io.metastore.core.message.LeaderKey;
import io.metastore.core.message.LeaderRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.Permission;
import io.metastore.core.message.ProclaimRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResignRequest;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.UnlockRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * Table of the requirements of each call while authentication is enabled, in current etcd and in
 * 3.4.23. The administrator may make each request, and none affects a later one. The last one
 * disables authentication.
 */
final class CallNeeds {
  /** Lease that is attached to the key {@link #key}. */
  static final long LEASE = 7;

  /** Lease for the call that revokes it, also with a key. */
  static final long REVOKED_LEASE = 8;

  /** Requirement of a call. */
  enum Need {
    /** The server does not have the call. */
    ABSENT,
    /** Neither user nor token. */
    NOTHING,
    /** A valid token, or none. */
    TOKEN_IF_ANY,
    /** A token of any user. */
    USER,
    /** A permission for the keys of the request. */
    KEYS,
    /** The role root. */
    ADMIN
  }

  /**
   * Call with its requirements.
   *
   * @param need requirement in MetaStore and etcd 3.7
   * @param before requirement in etcd 3.4.23
   * @param between requirement in etcd 3.5.16
   */
  record Row(MethodDescriptor<?, ?> method, Message request, Need need, Need before, Need between) {
    private static Row of(MethodDescriptor<?, ?> method, Message request, Need need) {
      return new Row(method, request, need, need, need);
    }

    /** Returns the call with another requirement in etcd 3.4.23 and 3.5.16. */
    private Row formerly(Need before) {
      return formerly(before, before);
    }

    private Row formerly(Need before, Need between) {
      return new Row(method, request, need, before, between);
    }
  }

  private CallNeeds() {}

  /** Returns a key that the user has a permission for. */
  static ByteString key(int number) {
    return ByteString.copyFromUtf8("k" + number);
  }

  static List<Row> all() {
    return Stream.of(keys(), locks(), leases(), members(), maintenance(), users(), roles())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Row> keys() {
    RangeRequest range = RangeRequest.newBuilder().setKey(key(0)).build();
    PutRequest put = PutRequest.newBuilder().setKey(key(0)).build();
    WatchCreateRequest watch = WatchCreateRequest.newBuilder().setKey(key(0)).build();
    return List.of(
        Row.of(KVGrpc.getRangeMethod(), range, KEYS),
        Row.of(KVGrpc.getRangeMethod(), range.toBuilder().setSerializable(true).build(), KEYS),
        Row.of(KVGrpc.getRangeStreamMethod(), range, KEYS).formerly(ABSENT),
        Row.of(KVGrpc.getPutMethod(), put, KEYS),
        Row.of(
            KVGrpc.getDeleteRangeMethod(),
            DeleteRangeRequest.newBuilder().setKey(key(0)).build(),
            KEYS),
        Row.of(
            KVGrpc.getTxnMethod(),
            TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build(),
            KEYS),
        Row.of(
            KVGrpc.getTxnMethod(),
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(range))
                .build(),
            KEYS),
        Row.of(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(1).build(),
                ADMIN)
            .formerly(TOKEN_IF_ANY),
        Row.of(
            WatchGrpc.getWatchMethod(),
            WatchRequest.newBuilder().setCreateRequest(watch).build(),
            KEYS));
  }

  private static List<Row> leases() {
    LeaseTimeToLiveRequest ttl = LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build();
    return List.of(
        Row.of(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(600).build(),
                USER)
            .formerly(TOKEN_IF_ANY),
        Row.of(LeaseGrpc.getLeaseTimeToLiveMethod(), ttl, USER).formerly(NOTHING),
        Row.of(LeaseGrpc.getLeaseTimeToLiveMethod(), ttl.toBuilder().setKeys(true).build(), KEYS)
            .formerly(NOTHING, KEYS),
        Row.of(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(99).build(),
                USER)
            .formerly(NOTHING),
        Row.of(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(LEASE).build(),
                KEYS)
            .formerly(NOTHING),
        Row.of(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance(), KEYS)
            .formerly(NOTHING),
        Row.of(
            LeaseGrpc.getLeaseRevokeMethod(),
            LeaseRevokeRequest.newBuilder().setID(REVOKED_LEASE).build(),
            KEYS));
  }

  private static List<Row> members() {
    return List.of(
        Row.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), USER)
            .formerly(NOTHING),
        Row.of(
            ClusterGrpc.getMemberAddMethod(),
            MemberAddRequest.newBuilder()
                .addPeerURLs("http://127.0.0.1:9")
                .setIsLearner(true)
                .build(),
            ADMIN),
        Row.of(
            ClusterGrpc.getMemberRemoveMethod(),
            MemberRemoveRequest.newBuilder().setID(9).build(),
            ADMIN),
        Row.of(
            ClusterGrpc.getMemberUpdateMethod(),
            MemberUpdateRequest.newBuilder().setID(9).addPeerURLs("http://127.0.0.1:10").build(),
            ADMIN),
        Row.of(
            ClusterGrpc.getMemberPromoteMethod(),
            MemberPromoteRequest.newBuilder().setID(9).build(),
            ADMIN));
  }

  private static List<Row> maintenance() {
    AlarmRequest raised =
        AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build();
    return List.of(
        Row.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), USER)
            .formerly(NOTHING),
        Row.of(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance(), USER)
            .formerly(TOKEN_IF_ANY),
        Row.of(MaintenanceGrpc.getAlarmMethod(), raised, ADMIN).formerly(TOKEN_IF_ANY),
        Row.of(
            MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance(), ADMIN),
        Row.of(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance(), ADMIN),
        Row.of(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance(), ADMIN),
        Row.of(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance(), ADMIN),
        Row.of(MaintenanceGrpc.getMoveLeaderMethod(), MoveLeaderRequest.getDefaultInstance(), ADMIN)
            .formerly(NOTHING),
        Row.of(MaintenanceGrpc.getDowngradeMethod(), DowngradeRequest.getDefaultInstance(), ADMIN)
            .formerly(ABSENT, NOTHING));
  }

  private static List<Row> users() {
    String none = "none";
    return List.of(
        Row.of(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance(), TOKEN_IF_ANY)
            .formerly(ABSENT, ADMIN),
        Row.of(
                AuthGrpc.getAuthenticateMethod(),
                AuthenticateRequest.newBuilder().setName("root").setPassword("a").build(),
                NOTHING)
            .formerly(TOKEN_IF_ANY, NOTHING),
        Row.of(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance(), ADMIN),
        Row.of(
            AuthGrpc.getUserGetMethod(),
            AuthUserGetRequest.newBuilder().setName("root").build(),
            ADMIN),
        Row.of(
            AuthGrpc.getUserAddMethod(),
            AuthUserAddRequest.newBuilder().setName("root").setPassword("a").build(),
            ADMIN),
        Row.of(
            AuthGrpc.getUserDeleteMethod(),
            AuthUserDeleteRequest.newBuilder().setName(none).build(),
            ADMIN),
        Row.of(
            AuthGrpc.getUserChangePasswordMethod(),
            AuthUserChangePasswordRequest.newBuilder().setName(none).setPassword("b").build(),
            ADMIN),
        Row.of(
            AuthGrpc.getUserGrantRoleMethod(),
            AuthUserGrantRoleRequest.newBuilder().setUser(none).setRole("root").build(),
            ADMIN),
        Row.of(
            AuthGrpc.getUserRevokeRoleMethod(),
            AuthUserRevokeRoleRequest.newBuilder().setName(none).setRole("root").build(),
            ADMIN));
  }

  private static List<Row> roles() {
    String none = "none";
    return List.of(
        Row.of(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance(), ADMIN),
        Row.of(
            AuthGrpc.getRoleGetMethod(),
            AuthRoleGetRequest.newBuilder().setRole("root").build(),
            ADMIN),
        Row.of(
            AuthGrpc.getRoleAddMethod(),
            AuthRoleAddRequest.newBuilder().setName("more").build(),
            ADMIN),
        Row.of(
            AuthGrpc.getRoleDeleteMethod(),
            AuthRoleDeleteRequest.newBuilder().setRole(none).build(),
            ADMIN),
        Row.of(
            AuthGrpc.getRoleGrantPermissionMethod(),
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName(none)
                .setPerm(Permission.newBuilder().setKey(key(0)))
                .build(),
            ADMIN),
        Row.of(
            AuthGrpc.getRoleRevokePermissionMethod(),
            AuthRoleRevokePermissionRequest.newBuilder().setRole(none).setKey(key(0)).build(),
            ADMIN),
        Row.of(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance(), ADMIN),
        Row.of(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance(), ADMIN));
  }

  /** Each contender uses the same lease, so that none waits for another one. */
  private static List<Row> locks() {
    LeaderRequest name = LeaderRequest.newBuilder().setName(key(2)).build();
    LeaderKey leader =
        LeaderKey.newBuilder().setKey(key(2).concat(ByteString.copyFromUtf8("/7"))).build();
    return List.of(
        Row.of(
            LockGrpc.getLockMethod(),
            LockRequest.newBuilder().setName(key(1)).setLease(LEASE).build(),
            KEYS),
        Row.of(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(key(1)).build(), KEYS),
        Row.of(
            ElectionGrpc.getCampaignMethod(),
            CampaignRequest.newBuilder().setName(key(2)).setLease(LEASE).build(),
            KEYS),
        Row.of(ElectionGrpc.getLeaderMethod(), name, KEYS),
        // etcd ends the observation of a stranger without an error.
        Row.of(ElectionGrpc.getObserveMethod(), name, KEYS).formerly(NOTHING),
        Row.of(
            ElectionGrpc.getProclaimMethod(),
            ProclaimRequest.newBuilder().setLeader(leader.toBuilder().setLease(LEASE)).build(),
            KEYS),
        Row.of(
            ElectionGrpc.getResignMethod(),
            ResignRequest.newBuilder().setLeader(leader).build(),
            KEYS));
  }
}
