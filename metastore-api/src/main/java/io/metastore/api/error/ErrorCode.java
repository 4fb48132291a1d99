package io.metastore.api.error;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reasons for which a request is refused or fails, each with the gRPC status and the text that etcd
 * gives it. Clients match on both, so neither may change.
 *
 * <p>Source: etcd {@code api/v3rpc/rpctypes/error.go}. {@link #MEMBER_NOT_ENOUGH_STARTED} and
 * {@link #REQUEST_TOO_MANY_REQUESTS} have {@link Status#UNKNOWN} because etcd loses their status on
 * the way to the client ({@code api/v3rpc/util.go}).
 */
public enum ErrorCode {
  /** The request has no key. */
  EMPTY_KEY(Status.INVALID_ARGUMENT, "key is not provided"),
  /** A put keeps the value or the lease of its key, but the key does not exist. */
  KEY_NOT_FOUND(Status.INVALID_ARGUMENT, "key not found"),
  /** A put keeps the value of its key and brings a value as well. */
  VALUE_PROVIDED(Status.INVALID_ARGUMENT, "value is provided"),
  /** A put keeps the lease of its key and brings a lease as well. */
  LEASE_PROVIDED(Status.INVALID_ARGUMENT, "lease is provided"),
  /** A transaction has too many conditions or operations. */
  TOO_MANY_OPS(Status.INVALID_ARGUMENT, "too many operations in txn request"),
  /** A transaction puts a key twice, or puts and deletes it. */
  DUPLICATE_KEY(Status.INVALID_ARGUMENT, "duplicate key given in txn request"),
  /** The client's API version is not valid text. */
  INVALID_CLIENT_API_VERSION(Status.INVALID_ARGUMENT, "invalid client api version"),
  /** The sort order or sort target does not exist. */
  INVALID_SORT_OPTION(Status.INVALID_ARGUMENT, "invalid sort option"),
  /** A streamed range asks for another order than that of the keys. */
  RANGE_STREAM_ORDER(Status.UNIMPLEMENTED, "", "RangeStream does not support custom sort orders"),
  /** A streamed range asks for filters by revision. */
  RANGE_STREAM_FILTER(Status.UNIMPLEMENTED, "", "RangeStream does not support revision filters"),
  /** The revision was compacted: its history is gone. */
  COMPACTED(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
  /** The revision does not exist yet. */
  FUTURE_REV(Status.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
  /**
   * A write was refused because the NOSPACE alarm is raised, or because the member's memory has no
   * room for it. In the second case the message goes on behind the text, and names the cause.
   */
  NO_SPACE(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
  /** The lease does not exist, or has ended. */
  LEASE_NOT_FOUND(Status.NOT_FOUND, "requested lease not found"),
  /** The lease id is in use. */
  LEASE_EXIST(Status.FAILED_PRECONDITION, "lease already exists"),
  /** The TTL is more than 9,000,000,000 seconds. */
  LEASE_TTL_TOO_LARGE(Status.OUT_OF_RANGE, "too large lease TTL"),
  /** The server ended the watch. */
  WATCH_CANCELED(Status.CANCELLED, "watch canceled"),
  /** The member id is or was in use. */
  MEMBER_EXIST(Status.FAILED_PRECONDITION, "member ID already exist"),
  /** Another member has this peer URL. */
  PEER_URL_EXIST(Status.FAILED_PRECONDITION, "Peer URLs already exists"),
  /** The change of members would cost the cluster its majority. */
  MEMBER_NOT_ENOUGH_STARTED(
      Status.UNKNOWN, "re-configuration failed due to not enough started members"),
  /** The peer URLs are not valid. */
  MEMBER_BAD_URLS(Status.INVALID_ARGUMENT, "given member URLs are invalid"),
  /** The member does not exist. */
  MEMBER_NOT_FOUND(Status.NOT_FOUND, "member not found"),
  /** The member to promote has a vote already. */
  MEMBER_NOT_LEARNER(Status.FAILED_PRECONDITION, "can only promote a learner member"),
  /** The learner to promote has not caught up with the leader. */
  LEARNER_NOT_READY(
      Status.FAILED_PRECONDITION, "can only promote a learner member which is in sync with leader"),
  /** The cluster has as many learners as it may have. */
  TOO_MANY_LEARNERS(Status.FAILED_PRECONDITION, "too many learner members in cluster"),
  /** The member belongs to another cluster. */
  CLUSTER_ID_MISMATCH(Status.FAILED_PRECONDITION, "cluster ID mismatch"),
  /** The request is larger than the limit. */
  REQUEST_TOO_LARGE(Status.INVALID_ARGUMENT, "request is too large"),
  /** The reply is above 2 GiB, or above an eighth of the memory budget of an embedded store. */
  REPLY_TOO_LARGE(
      Status.RESOURCE_EXHAUSTED, "reply is too large, ask for fewer keys by a limit or a range"),
  /** Too many writes are waiting. This one was not done. */
  REQUEST_TOO_MANY_REQUESTS(Status.UNKNOWN, "too many requests"),
  /** Authentication cannot be enabled without a user named root. */
  ROOT_USER_NOT_EXIST(Status.FAILED_PRECONDITION, "root user does not exist"),
  /** Authentication cannot be enabled because the user root lacks the role root. */
  ROOT_ROLE_NOT_EXIST(Status.FAILED_PRECONDITION, "root user does not have root role"),
  /** The user name is in use. */
  USER_ALREADY_EXIST(Status.FAILED_PRECONDITION, "user name already exists"),
  /** The user name is empty. */
  USER_EMPTY(Status.INVALID_ARGUMENT, "user name is empty"),
  /** The user does not exist. */
  USER_NOT_FOUND(Status.FAILED_PRECONDITION, "user name not found"),
  /** The role name is in use. */
  ROLE_ALREADY_EXIST(Status.FAILED_PRECONDITION, "role name already exists"),
  /** The role does not exist. */
  ROLE_NOT_FOUND(Status.FAILED_PRECONDITION, "role name not found"),
  /** The role name is empty. */
  ROLE_EMPTY(Status.INVALID_ARGUMENT, "role name is empty"),
  /** The user name or the password is wrong. */
  AUTH_FAILED(Status.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
  /** A password was given for a user without one. etcd has no gRPC status for this error. */
  NO_PASSWORD_USER("auth: authentication failed, password was given for no password user"),
  /**
   * The password is longer than the 72 bytes that bcrypt uses. etcd has no gRPC status for this
   * error.
   */
  PASSWORD_TOO_LONG("bcrypt: password length exceeds 72 bytes"),
  /**
   * The member has only the public key of signed tokens, so that it can verify them but not make
   * any. etcd has no gRPC status for this error.
   */
  TOKEN_KEY_ONLY_VERIFIES("auth: token signing attempted with verify-only key"),
  /** A grant contains no permission. */
  PERMISSION_NOT_GIVEN(Status.INVALID_ARGUMENT, "permission not given"),
  /** The user lacks the permission for this request. */
  PERMISSION_DENIED(Status.PERMISSION_DENIED, "permission denied"),
  /** The user does not have the role. */
  ROLE_NOT_GRANTED(Status.FAILED_PRECONDITION, "role is not granted to the user"),
  /** The role does not have the permission. */
  PERMISSION_NOT_GRANTED(Status.FAILED_PRECONDITION, "permission is not granted to the role"),
  /** A client logs in while authentication is off. */
  AUTH_NOT_ENABLED(Status.FAILED_PRECONDITION, "authentication is not enabled"),
  /** The token is unknown or has expired. */
  INVALID_AUTH_TOKEN(Status.UNAUTHENTICATED, "invalid auth token"),
  /** The change would lock all administrators out. */
  INVALID_AUTH_MGMT(Status.INVALID_ARGUMENT, "invalid auth management"),
  /** The token is older than the last change of users or roles. */
  AUTH_OLD_REVISION(Status.INVALID_ARGUMENT, "revision of auth store is old"),
  /** The cluster has no leader. Nothing was done. */
  NO_LEADER(Status.UNAVAILABLE, "no leader"),
  /** The request needs the leader and reached another member. */
  NOT_LEADER(Status.FAILED_PRECONDITION, "not leader"),
  /** The leader changed before the request was answered. */
  LEADER_CHANGED(Status.UNAVAILABLE, "leader changed"),
  /** The cluster's version does not support this request. */
  NOT_CAPABLE(Status.FAILED_PRECONDITION, "not capable"),
  /** The member is stopping or has stopped. */
  STOPPED(Status.UNAVAILABLE, "server stopped"),
  /** No answer arrived in time. A write may have happened. */
  TIMEOUT(Status.UNAVAILABLE, "request timed out"),
  /** No answer arrived in time because the leader was lost. A write may have happened. */
  TIMEOUT_DUE_TO_LEADER_FAIL(
      Status.UNAVAILABLE, "request timed out, possibly due to previous leader failure"),
  /** No answer arrived in time because the connection was lost. A write may have happened. */
  TIMEOUT_DUE_TO_CONNECTION_LOST(
      Status.UNAVAILABLE, "request timed out, possibly due to connection lost"),
  /** The member is too far behind to answer in time. */
  TIMEOUT_WAIT_APPLIED_INDEX(
      Status.UNAVAILABLE, "request timed out, waiting for the applied index took too long"),
  /** Too few members are healthy. */
  UNHEALTHY(Status.UNAVAILABLE, "unhealthy cluster"),
  /** The CORRUPT alarm is raised. */
  CORRUPT(Status.DATA_LOSS, "corrupt cluster"),
  /** Learners do not answer this request. */
  NOT_SUPPORTED_FOR_LEARNER(Status.FAILED_PRECONDITION, "rpc not supported for learner"),
  /** The member cannot become the leader. */
  BAD_LEADER_TRANSFEREE(Status.FAILED_PRECONDITION, "bad leader transferee"),
  /** The version is malformed. */
  WRONG_DOWNGRADE_VERSION_FORMAT(Status.INVALID_ARGUMENT, "wrong downgrade target version format"),
  /** The cluster cannot be downgraded to this version. */
  INVALID_DOWNGRADE_TARGET_VERSION(Status.INVALID_ARGUMENT, "invalid downgrade target version"),
  /** The cluster has not determined its version yet. */
  CLUSTER_VERSION_UNAVAILABLE(
      Status.FAILED_PRECONDITION, "cluster version not found during downgrade"),
  /** A downgrade is under way already. */
  DOWNGRADE_IN_PROCESS(Status.FAILED_PRECONDITION, "cluster has a downgrade job in progress"),
  /** The action of a request for a downgrade does not exist. */
  UNKNOWN_METHOD(Status.UNKNOWN, "unknown method"),
  /** There is no downgrade to cancel. */
  NO_INFLIGHT_DOWNGRADE(Status.FAILED_PRECONDITION, "no inflight downgrade job"),
  /**
   * The lease of a contender for a lock ended during the wait. etcd has no gRPC status for this.
   */
  SESSION_EXPIRED("mutex: session is expired"),
  /** Nobody has won the election. etcd has no gRPC status for this error. */
  NO_ELECTED_LEADER("election: no leader"),
  /** The candidate is not, or no longer, the elected leader. etcd has no gRPC status for this. */
  NOT_ELECTED("election: not leader"),
  /** A request of an elected leader lacks its key. etcd has no gRPC status for this error. */
  LEADER_KEY_MISSING("\"leader\" field must be provided"),
  /** The cluster mirrors another one and takes changes from there only. etcd has no mirrors. */
  MIRROR(
      Status.FAILED_PRECONDITION,
      "metastore: ",
      "this cluster mirrors another one and takes no changes before the cut-over"),
  /** The cluster mirrors another one and lacks a part of its state at the moment. */
  MIRROR_INCOMPLETE(
      Status.UNAVAILABLE, "metastore: ", "the copy of the other cluster is not complete yet"),
  /** The cluster cannot become a mirror of this source, or cannot go back to an older revision. */
  MIRROR_SOURCE(
      Status.FAILED_PRECONDITION,
      "metastore: ",
      "this cluster has data that did not come from this source; migrate into a new cluster"),
  /** A put has a longer key than the member accepts. etcd has no such limit. */
  KEY_TOO_LONG(
      Status.INVALID_ARGUMENT, "metastore: ", "key is longer than the member's max-key-bytes"),
  /** The member to promote is a replica. etcd has no replicas. */
  MEMBER_IS_REPLICA(Status.FAILED_PRECONDITION, "metastore: ", "a replica is never promoted"),
  /**
   * A write would exceed the quota of a prefix. The message goes on behind the text, and names the
   * prefix, the limit and the remedy. etcd has no such quotas.
   */
  QUOTA_EXCEEDED(Status.RESOURCE_EXHAUSTED, "metastore: ", "quota exceeded"),
  /** A quota cannot be set. The message goes on behind the text, and names the cause. */
  QUOTA_INVALID(Status.INVALID_ARGUMENT, "metastore: ", "invalid quota"),
  /** A condition that a transaction requires does not hold. Only the Java API has this code. */
  CONDITION_FAILED(Status.FAILED_PRECONDITION, "metastore: ", "a required condition does not hold"),
  /** The codec of typed keys cannot decode a value. Only the Java API has this code. */
  UNDECODABLE_VALUE(Status.FAILED_PRECONDITION, "metastore: ", "a value cannot be decoded"),
  /** The caller cancelled the request. A write may have happened. */
  CANCELED(Status.CANCELLED, "request canceled"),
  /** The caller's deadline passed. A write may have happened. */
  DEADLINE_EXCEEDED(Status.DEADLINE_EXCEEDED, "context deadline exceeded"),
  /** A failure that etcd has no code for. The message of the exception describes it. */
  OTHER(Status.UNKNOWN, "unknown failure");

  /** gRPC status by its canonical name. */
  public enum Status {
    /** Success. */
    OK(0),
    /** The caller cancelled the request. */
    CANCELLED(1),
    /** Failure without a more specific status. */
    UNKNOWN(2),
    /** The request is wrong, whatever the state of the store. */
    INVALID_ARGUMENT(3),
    /** The deadline passed. */
    DEADLINE_EXCEEDED(4),
    /** The requested thing does not exist. */
    NOT_FOUND(5),
    /** The thing to create exists already. */
    ALREADY_EXISTS(6),
    /** The caller lacks a permission. */
    PERMISSION_DENIED(7),
    /** A limit is reached. */
    RESOURCE_EXHAUSTED(8),
    /** The request is impossible in the present state of the store. */
    FAILED_PRECONDITION(9),
    /** The request lost against a concurrent one. */
    ABORTED(10),
    /** The value lies outside the valid range. */
    OUT_OF_RANGE(11),
    /** The server does not support this request. */
    UNIMPLEMENTED(12),
    /** The server has a fault. */
    INTERNAL(13),
    /** The server cannot answer at the moment. */
    UNAVAILABLE(14),
    /** Data is damaged or lost. */
    DATA_LOSS(15),
    /** The caller has not authenticated. */
    UNAUTHENTICATED(16);

    private final int value;

    Status(int value) {
      this.value = value;
    }

    /** Returns the number of the status on the wire, 0 to 16. */
    public int value() {
      return value;
    }
  }

  private static final String PREFIX = "etcdserver: ";

  private static final Map<String, ErrorCode> BY_TEXT =
      Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(ErrorCode::text, c -> c));

  /** Codes whose message may go on behind the text. */
  private static final List<ErrorCode> DETAILED =
      List.of(AUTH_FAILED, NO_SPACE, NOT_CAPABLE, QUOTA_EXCEEDED, QUOTA_INVALID);

  private final Status status;
  private final String text;

  ErrorCode(Status status, String text) {
    this(status, PREFIX, text);
  }

  /** Creates a code whose text etcd sends as it is: without a status, and without the prefix. */
  ErrorCode(String completeText) {
    this(Status.UNKNOWN, "", completeText);
  }

  ErrorCode(Status status, String prefix, String text) {
    this.status = status;
    this.text = prefix + text;
  }

  /** Returns the code with this text, or {@link #OTHER} if there is none. */
  public static ErrorCode ofText(String text) {
    return DETAILED.stream()
        .filter(code -> text.startsWith(code.text))
        .findFirst()
        .orElseGet(() -> BY_TEXT.getOrDefault(text, OTHER));
  }

  /** Returns the gRPC status. */
  public Status status() {
    return status;
  }

  /** Returns the complete text on the wire, spelled as in etcd. */
  public String text() {
    return text;
  }
}
