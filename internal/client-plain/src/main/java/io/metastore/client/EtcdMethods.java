package io.metastore.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.AuthRoleListRequest;
import io.metastore.core.message.AuthRoleListResponse;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.core.message.AuthUserListResponse;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseLeasesResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorStatus;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TrafficReport;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.UpgradeRequest;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;

/**
 * Descriptors of the methods that the client and the tools call. A method is idempotent if sending
 * a request twice has the same effect as sending it once.
 */
public final class EtcdMethods {
  /** Protobuf's own limit would refuse the response to a transaction that is nested 50 deep. */
  private static final int NESTING_MAX = 1000;

  /** Method {@code KV/Range}. */
  public static final MethodDescriptor<RangeRequest, RangeResponse> RANGE =
      idempotent("KV/Range", RangeRequest.getDefaultInstance(), RangeResponse.getDefaultInstance());

  static final MethodDescriptor<PutRequest, PutResponse> PUT =
      unary("KV/Put", PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance());
  static final MethodDescriptor<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE =
      unary(
          "KV/DeleteRange",
          DeleteRangeRequest.getDefaultInstance(),
          DeleteRangeResponse.getDefaultInstance());
  static final MethodDescriptor<TxnRequest, TxnResponse> TXN =
      unary("KV/Txn", TxnRequest.getDefaultInstance(), TxnResponse.getDefaultInstance());
  static final MethodDescriptor<TxnRequest, TxnResponse> READ_ONLY_TXN =
      TXN.toBuilder().setIdempotent(true).build();
  static final MethodDescriptor<CompactionRequest, CompactionResponse> COMPACT =
      unary(
          "KV/Compact",
          CompactionRequest.getDefaultInstance(),
          CompactionResponse.getDefaultInstance());
  static final MethodDescriptor<LeaseGrantRequest, LeaseGrantResponse> LEASE_GRANT =
      unary(
          "Lease/LeaseGrant",
          LeaseGrantRequest.getDefaultInstance(),
          LeaseGrantResponse.getDefaultInstance());
  static final MethodDescriptor<LeaseRevokeRequest, LeaseRevokeResponse> LEASE_REVOKE =
      unary(
          "Lease/LeaseRevoke",
          LeaseRevokeRequest.getDefaultInstance(),
          LeaseRevokeResponse.getDefaultInstance());

  /** Method {@code Lease/LeaseTimeToLive}. */
  public static final MethodDescriptor<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LEASE_TTL =
      idempotent(
          "Lease/LeaseTimeToLive",
          LeaseTimeToLiveRequest.getDefaultInstance(),
          LeaseTimeToLiveResponse.getDefaultInstance());

  /** Method {@code Lease/LeaseLeases}. */
  public static final MethodDescriptor<LeaseLeasesRequest, LeaseLeasesResponse> LEASES =
      idempotent(
          "Lease/LeaseLeases",
          LeaseLeasesRequest.getDefaultInstance(),
          LeaseLeasesResponse.getDefaultInstance());

  static final MethodDescriptor<StatusRequest, StatusResponse> STATUS =
      idempotent(
          "Maintenance/Status",
          StatusRequest.getDefaultInstance(),
          StatusResponse.getDefaultInstance());
  static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LEASE_KEEP_ALIVE =
      stream(
          "Lease/LeaseKeepAlive",
          LeaseKeepAliveRequest.getDefaultInstance(),
          LeaseKeepAliveResponse.getDefaultInstance());

  /** Method {@code Watch/Watch}. */
  public static final MethodDescriptor<WatchRequest, WatchResponse> WATCH =
      stream("Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance());

  static final MethodDescriptor<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
      idempotent(
          "Auth/Authenticate",
          AuthenticateRequest.getDefaultInstance(),
          AuthenticateResponse.getDefaultInstance());
  static final MethodDescriptor<HashKVRequest, HashKVResponse> HASH_KV =
      idempotent(
          "Maintenance/HashKV",
          HashKVRequest.getDefaultInstance(),
          HashKVResponse.getDefaultInstance());

  /** Method {@code Maintenance/Alarm}. */
  public static final MethodDescriptor<AlarmRequest, AlarmResponse> ALARM =
      idempotent(
          "Maintenance/Alarm",
          AlarmRequest.getDefaultInstance(),
          AlarmResponse.getDefaultInstance());

  static final MethodDescriptor<SnapshotRequest, SnapshotResponse> SNAPSHOT =
      download(
          "Maintenance/Snapshot",
          SnapshotRequest.getDefaultInstance(),
          SnapshotResponse.getDefaultInstance());

  /** Method {@code Cluster/MemberList}. */
  public static final MethodDescriptor<MemberListRequest, MemberListResponse> MEMBERS =
      idempotent(
          "Cluster/MemberList",
          MemberListRequest.getDefaultInstance(),
          MemberListResponse.getDefaultInstance());

  /** Method {@code Auth/AuthStatus}. */
  public static final MethodDescriptor<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS =
      idempotent(
          "Auth/AuthStatus",
          AuthStatusRequest.getDefaultInstance(),
          AuthStatusResponse.getDefaultInstance());

  /** Method {@code Auth/UserList}. */
  public static final MethodDescriptor<AuthUserListRequest, AuthUserListResponse> USERS =
      idempotent(
          "Auth/UserList",
          AuthUserListRequest.getDefaultInstance(),
          AuthUserListResponse.getDefaultInstance());

  /** Method {@code Auth/RoleList}. */
  public static final MethodDescriptor<AuthRoleListRequest, AuthRoleListResponse> ROLES =
      idempotent(
          "Auth/RoleList",
          AuthRoleListRequest.getDefaultInstance(),
          AuthRoleListResponse.getDefaultInstance());

  /** Method {@code Mirror/Change}. */
  public static final MethodDescriptor<MirrorCommand, MirrorStatus> MIRROR_CHANGE =
      own("Mirror/Change", MirrorCommand.getDefaultInstance(), MirrorStatus.getDefaultInstance());

  /** Method {@code Upgrade/Status}. */
  public static final MethodDescriptor<UpgradeRequest, UpgradeStatus> UPGRADE_STATUS =
      own(
          "Upgrade/Status",
          UpgradeRequest.getDefaultInstance(),
          UpgradeStatus.getDefaultInstance());

  /** Method {@code Upgrade/FinalizeUpgrade}. */
  public static final MethodDescriptor<UpgradeRequest, UpgradeStatus> UPGRADE_FINALIZE =
      own(
          "Upgrade/FinalizeUpgrade",
          UpgradeRequest.getDefaultInstance(),
          UpgradeStatus.getDefaultInstance());

  /** Method {@code Overview/Traffic}. */
  public static final MethodDescriptor<OverviewRequest, TrafficReport> TRAFFIC =
      own(
          "Overview/Traffic",
          OverviewRequest.getDefaultInstance(),
          TrafficReport.getDefaultInstance());

  static final MethodDescriptor<OriginsRequest, OriginsResponse> ORIGINS =
      own(
          "Overview/Origins",
          OriginsRequest.getDefaultInstance(),
          OriginsResponse.getDefaultInstance());
  static final MethodDescriptor<RevisionAtRequest, RevisionAtResponse> REVISION_AT =
      own(
          "Overview/RevisionAt",
          RevisionAtRequest.getDefaultInstance(),
          RevisionAtResponse.getDefaultInstance());

  private EtcdMethods() {}

  /** Returns true if the API promises {@code NOT_CAPABLE} from a server that lacks a method. */
  static boolean isOptional(MethodDescriptor<?, ?> method) {
    return method.equals(ORIGINS) || method.equals(REVISION_AT);
  }

  static <Q extends Message, R extends Message> MethodDescriptor<Q, R> unary(
      String name, Q request, R response) {
    return method(MethodType.UNARY, name, request, response).build();
  }

  static <Q extends Message, R extends Message> MethodDescriptor<Q, R> idempotent(
      String name, Q request, R response) {
    return method(MethodType.UNARY, name, request, response).setIdempotent(true).build();
  }

  private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> stream(
      String name, Q request, R response) {
    return method(MethodType.BIDI_STREAMING, name, request, response).setIdempotent(true).build();
  }

  private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> download(
      String name, Q request, R response) {
    return method(MethodType.SERVER_STREAMING, name, request, response).build();
  }

  /** Returns an idempotent method of a service that only MetaStore has. */
  static <Q extends Message, R extends Message> MethodDescriptor<Q, R> own(
      String name, Q request, R response) {
    return idempotent(name, request, response).toBuilder()
        .setFullMethodName("metastorepb." + name)
        .build();
  }

  private static <Q extends Message, R extends Message> MethodDescriptor.Builder<Q, R> method(
      MethodType type, String name, Q request, R response) {
    return MethodDescriptor.<Q, R>newBuilder()
        .setType(type)
        .setFullMethodName("etcdserverpb." + name)
        .setRequestMarshaller(ProtoUtils.marshaller(request))
        .setResponseMarshaller(ProtoUtils.marshallerWithRecursionLimit(response, NESTING_MAX));
  }
}
