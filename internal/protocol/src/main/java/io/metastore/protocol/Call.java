package io.metastore.protocol;

import com.google.protobuf.Message;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGetResponse;
import io.metastore.core.message.AuthRoleListRequest;
import io.metastore.core.message.AuthRoleListResponse;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGetResponse;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.core.message.AuthUserListResponse;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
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
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberAddResponse;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberPromoteResponse;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberRemoveResponse;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.MemberUpdateResponse;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.MoveLeaderResponse;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.QuotaListRequest;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.RoleOperationChange;
import io.metastore.core.message.RoleOperationResponse;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.UpgradeRequest;
import io.metastore.core.message.UpgradeStatus;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Method with one request and one response, and the table of those that the typed API uses. Ports
 * and clients take a call as an argument, so they have no code for each one. Immutable.
 *
 * @param <Q> type of the request
 * @param <R> type of the response
 */
public final class Call<Q extends Message, R extends Message> {
  /** Reads keys. */
  public static final Call<RangeRequest, RangeResponse> RANGE =
      idempotent("KV/Range", RangeResponse.getDefaultInstance());

  /** Writes a key. */
  public static final Call<PutRequest, PutResponse> PUT =
      write("KV/Put", PutResponse.getDefaultInstance());

  /** Deletes keys. */
  public static final Call<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE =
      write("KV/DeleteRange", DeleteRangeResponse.getDefaultInstance());

  /** Runs a transaction. */
  public static final Call<TxnRequest, TxnResponse> TXN =
      idempotentIf("KV/Txn", TxnResponse.getDefaultInstance(), Call::isReadOnly);

  /** Discards the history before a revision. */
  public static final Call<CompactionRequest, CompactionResponse> COMPACT =
      write("KV/Compact", CompactionResponse.getDefaultInstance());

  /** Grants a lease. */
  public static final Call<LeaseGrantRequest, LeaseGrantResponse> LEASE_GRANT =
      write("Lease/LeaseGrant", LeaseGrantResponse.getDefaultInstance());

  /** Revokes a lease. */
  public static final Call<LeaseRevokeRequest, LeaseRevokeResponse> LEASE_REVOKE =
      write("Lease/LeaseRevoke", LeaseRevokeResponse.getDefaultInstance());

  /** Renews a lease once. Over gRPC, this is a stream with one message in each direction. */
  public static final Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LEASE_KEEP_ALIVE =
      idempotent("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.getDefaultInstance());

  /** Returns the time left of a lease, and its keys. */
  public static final Call<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LEASE_TTL =
      idempotent("Lease/LeaseTimeToLive", LeaseTimeToLiveResponse.getDefaultInstance());

  /** Returns the ids of all leases. */
  public static final Call<LeaseLeasesRequest, LeaseLeasesResponse> LEASES =
      idempotent("Lease/LeaseLeases", LeaseLeasesResponse.getDefaultInstance());

  /** Returns the members. */
  public static final Call<MemberListRequest, MemberListResponse> MEMBERS =
      idempotent("Cluster/MemberList", MemberListResponse.getDefaultInstance());

  /** Adds a member. */
  public static final Call<MemberAddRequest, MemberAddResponse> MEMBER_ADD =
      write("Cluster/MemberAdd", MemberAddResponse.getDefaultInstance());

  /** Promotes a learner. */
  public static final Call<MemberPromoteRequest, MemberPromoteResponse> MEMBER_PROMOTE =
      write("Cluster/MemberPromote", MemberPromoteResponse.getDefaultInstance());

  /** Replaces the peer URLs of a member. */
  public static final Call<MemberUpdateRequest, MemberUpdateResponse> MEMBER_UPDATE =
      write("Cluster/MemberUpdate", MemberUpdateResponse.getDefaultInstance());

  /** Removes a member. */
  public static final Call<MemberRemoveRequest, MemberRemoveResponse> MEMBER_REMOVE =
      write("Cluster/MemberRemove", MemberRemoveResponse.getDefaultInstance());

  /** Returns the state of the member that answers. */
  public static final Call<StatusRequest, StatusResponse> STATUS =
      idempotent("Maintenance/Status", StatusResponse.getDefaultInstance());

  /** Lists, raises or disarms alarms. */
  public static final Call<AlarmRequest, AlarmResponse> ALARM =
      idempotentIf(
          "Maintenance/Alarm",
          AlarmResponse.getDefaultInstance(),
          request -> request.getAction() == AlarmRequest.AlarmAction.GET);

  /** Hands the leadership over. Only the leader accepts this. */
  public static final Call<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER =
      write("Maintenance/MoveLeader", MoveLeaderResponse.getDefaultInstance());

  /** Returns a token for a password. Only a port for clients answers this. */
  public static final Call<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
      idempotent("Auth/Authenticate", AuthenticateResponse.getDefaultInstance());

  /** Returns whether authentication is on. */
  public static final Call<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS =
      idempotent("Auth/AuthStatus", AuthStatusResponse.getDefaultInstance());

  /** Returns the names of the users. */
  public static final Call<AuthUserListRequest, AuthUserListResponse> USERS =
      idempotent("Auth/UserList", AuthUserListResponse.getDefaultInstance());

  /** Returns the roles of a user. */
  public static final Call<AuthUserGetRequest, AuthUserGetResponse> USER_GET =
      idempotent("Auth/UserGet", AuthUserGetResponse.getDefaultInstance());

  /** Returns the names of the roles. */
  public static final Call<AuthRoleListRequest, AuthRoleListResponse> ROLES =
      idempotent("Auth/RoleList", AuthRoleListResponse.getDefaultInstance());

  /** Returns the permissions of a role. */
  public static final Call<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET =
      idempotent("Auth/RoleGet", AuthRoleGetResponse.getDefaultInstance());

  /** Allows an operation to a role, or takes it from the role. */
  public static final Call<RoleOperationChange, RoleOperationResponse> ROLE_SET_OPERATION =
      new Call<>(
          "metastorepb.Roles/RoleSetOperation",
          RoleOperationResponse.getDefaultInstance(),
          request -> false);

  /** Returns the cluster version, and what each member supports. */
  public static final Call<UpgradeRequest, UpgradeStatus> UPGRADE_STATUS =
      own("Upgrade/Status", UpgradeStatus.getDefaultInstance());

  /** Raises the cluster version as far as all members support it. */
  public static final Call<UpgradeRequest, UpgradeStatus> UPGRADE_FINALIZE =
      own("Upgrade/FinalizeUpgrade", UpgradeStatus.getDefaultInstance());

  /** Returns when and by whom keys were changed. Linearizable. */
  public static final Call<OriginsRequest, OriginsResponse> ORIGINS =
      own("Overview/Origins", OriginsResponse.getDefaultInstance());

  /** Returns the revision that the store had at a time. Linearizable. */
  public static final Call<RevisionAtRequest, RevisionAtResponse> REVISION_AT =
      own("Overview/RevisionAt", RevisionAtResponse.getDefaultInstance());

  /** Sets the quota of a prefix. */
  public static final Call<QuotaSetRequest, QuotaResponse> QUOTA_SET =
      own("Quotas/Set", QuotaResponse.getDefaultInstance());

  /** Removes the quota of a prefix, if it has one. */
  public static final Call<QuotaRemoveRequest, QuotaResponse> QUOTA_REMOVE =
      own("Quotas/Remove", QuotaResponse.getDefaultInstance());

  /** Returns the quotas that concern the caller. Linearizable. */
  public static final Call<QuotaListRequest, QuotaResponse> QUOTAS =
      own("Quotas/List", QuotaResponse.getDefaultInstance());

  private final String fullName;
  private final R emptyResponse;
  private final Predicate<Q> idempotent;

  private Call(String fullName, R emptyResponse, Predicate<Q> idempotent) {
    this.fullName = fullName;
    this.emptyResponse = emptyResponse;
    this.idempotent = idempotent;
  }

  /** Returns a method of etcd that must not be executed twice. */
  public static <Q extends Message, R extends Message> Call<Q, R> write(String name, R response) {
    return idempotentIf(name, response, request -> false);
  }

  static <Q extends Message, R extends Message> Call<Q, R> idempotent(String name, R response) {
    return idempotentIf(name, response, request -> true);
  }

  private static <Q extends Message, R extends Message> Call<Q, R> idempotentIf(
      String name, R response, Predicate<Q> condition) {
    return new Call<>("etcdserverpb." + name, response, condition);
  }

  /** Returns an idempotent method of a service that only MetaStore has. */
  static <Q extends Message, R extends Message> Call<Q, R> own(String name, R response) {
    return new Call<>("metastorepb." + name, response, request -> true);
  }

  private static boolean isReadOnly(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .allMatch(
            step ->
                step.hasRequestRange()
                    || (step.hasRequestTxn() && isReadOnly(step.getRequestTxn())));
  }

  /** Returns gRPC's name of the method, such as {@code etcdserverpb.KV/Put}. */
  public String fullName() {
    return fullName;
  }

  /** Returns the prototype with which responses are parsed. */
  public R emptyResponse() {
    return emptyResponse;
  }

  /** Returns true if sending a request twice has the same effect as sending it once. */
  public boolean isIdempotent(Q request) {
    return idempotent.test(request);
  }

  /** Returns true if the API promises {@code NOT_CAPABLE} from a server that lacks the method. */
  public boolean isOptional() {
    return List.of(ROLE_SET_OPERATION, ORIGINS, REVISION_AT, QUOTA_SET, QUOTA_REMOVE, QUOTAS)
        .contains(this);
  }
}
