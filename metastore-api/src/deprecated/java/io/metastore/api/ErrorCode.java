package io.metastore.api;

/**
 * Former name of the reasons of failures. Each constant is the same object as today's, so the two
 * compare as equal. It is an interface because {@code code()} can only return both types if one is
 * a supertype of the other.
 *
 * @deprecated use {@link io.metastore.api.error.ErrorCode}
 */
@Deprecated
public sealed interface ErrorCode permits io.metastore.api.error.ErrorCode {
  ErrorCode EMPTY_KEY = io.metastore.api.error.ErrorCode.EMPTY_KEY;
  ErrorCode KEY_NOT_FOUND = io.metastore.api.error.ErrorCode.KEY_NOT_FOUND;
  ErrorCode VALUE_PROVIDED = io.metastore.api.error.ErrorCode.VALUE_PROVIDED;
  ErrorCode LEASE_PROVIDED = io.metastore.api.error.ErrorCode.LEASE_PROVIDED;
  ErrorCode TOO_MANY_OPS = io.metastore.api.error.ErrorCode.TOO_MANY_OPS;
  ErrorCode DUPLICATE_KEY = io.metastore.api.error.ErrorCode.DUPLICATE_KEY;
  ErrorCode INVALID_CLIENT_API_VERSION =
      io.metastore.api.error.ErrorCode.INVALID_CLIENT_API_VERSION;
  ErrorCode INVALID_SORT_OPTION = io.metastore.api.error.ErrorCode.INVALID_SORT_OPTION;
  ErrorCode RANGE_STREAM_UNSUPPORTED = io.metastore.api.error.ErrorCode.RANGE_STREAM_ORDER;
  ErrorCode COMPACTED = io.metastore.api.error.ErrorCode.COMPACTED;
  ErrorCode FUTURE_REV = io.metastore.api.error.ErrorCode.FUTURE_REV;
  ErrorCode NO_SPACE = io.metastore.api.error.ErrorCode.NO_SPACE;
  ErrorCode LEASE_NOT_FOUND = io.metastore.api.error.ErrorCode.LEASE_NOT_FOUND;
  ErrorCode LEASE_EXIST = io.metastore.api.error.ErrorCode.LEASE_EXIST;
  ErrorCode LEASE_TTL_TOO_LARGE = io.metastore.api.error.ErrorCode.LEASE_TTL_TOO_LARGE;
  ErrorCode WATCH_CANCELED = io.metastore.api.error.ErrorCode.WATCH_CANCELED;
  ErrorCode MEMBER_EXIST = io.metastore.api.error.ErrorCode.MEMBER_EXIST;
  ErrorCode PEER_URL_EXIST = io.metastore.api.error.ErrorCode.PEER_URL_EXIST;
  ErrorCode MEMBER_NOT_ENOUGH_STARTED = io.metastore.api.error.ErrorCode.MEMBER_NOT_ENOUGH_STARTED;
  ErrorCode MEMBER_BAD_URLS = io.metastore.api.error.ErrorCode.MEMBER_BAD_URLS;
  ErrorCode MEMBER_NOT_FOUND = io.metastore.api.error.ErrorCode.MEMBER_NOT_FOUND;
  ErrorCode MEMBER_NOT_LEARNER = io.metastore.api.error.ErrorCode.MEMBER_NOT_LEARNER;
  ErrorCode LEARNER_NOT_READY = io.metastore.api.error.ErrorCode.LEARNER_NOT_READY;
  ErrorCode TOO_MANY_LEARNERS = io.metastore.api.error.ErrorCode.TOO_MANY_LEARNERS;
  ErrorCode CLUSTER_ID_MISMATCH = io.metastore.api.error.ErrorCode.CLUSTER_ID_MISMATCH;
  ErrorCode REQUEST_TOO_LARGE = io.metastore.api.error.ErrorCode.REQUEST_TOO_LARGE;
  ErrorCode REQUEST_TOO_MANY_REQUESTS = io.metastore.api.error.ErrorCode.REQUEST_TOO_MANY_REQUESTS;
  ErrorCode ROOT_USER_NOT_EXIST = io.metastore.api.error.ErrorCode.ROOT_USER_NOT_EXIST;
  ErrorCode ROOT_ROLE_NOT_EXIST = io.metastore.api.error.ErrorCode.ROOT_ROLE_NOT_EXIST;
  ErrorCode USER_ALREADY_EXIST = io.metastore.api.error.ErrorCode.USER_ALREADY_EXIST;
  ErrorCode USER_EMPTY = io.metastore.api.error.ErrorCode.USER_EMPTY;
  ErrorCode USER_NOT_FOUND = io.metastore.api.error.ErrorCode.USER_NOT_FOUND;
  ErrorCode ROLE_ALREADY_EXIST = io.metastore.api.error.ErrorCode.ROLE_ALREADY_EXIST;
  ErrorCode ROLE_NOT_FOUND = io.metastore.api.error.ErrorCode.ROLE_NOT_FOUND;
  ErrorCode ROLE_EMPTY = io.metastore.api.error.ErrorCode.ROLE_EMPTY;
  ErrorCode AUTH_FAILED = io.metastore.api.error.ErrorCode.AUTH_FAILED;
  ErrorCode NO_PASSWORD_USER = io.metastore.api.error.ErrorCode.NO_PASSWORD_USER;
  ErrorCode PASSWORD_TOO_LONG = io.metastore.api.error.ErrorCode.PASSWORD_TOO_LONG;
  ErrorCode PERMISSION_NOT_GIVEN = io.metastore.api.error.ErrorCode.PERMISSION_NOT_GIVEN;
  ErrorCode PERMISSION_DENIED = io.metastore.api.error.ErrorCode.PERMISSION_DENIED;
  ErrorCode ROLE_NOT_GRANTED = io.metastore.api.error.ErrorCode.ROLE_NOT_GRANTED;
  ErrorCode PERMISSION_NOT_GRANTED = io.metastore.api.error.ErrorCode.PERMISSION_NOT_GRANTED;
  ErrorCode AUTH_NOT_ENABLED = io.metastore.api.error.ErrorCode.AUTH_NOT_ENABLED;
  ErrorCode INVALID_AUTH_TOKEN = io.metastore.api.error.ErrorCode.INVALID_AUTH_TOKEN;
  ErrorCode INVALID_AUTH_MGMT = io.metastore.api.error.ErrorCode.INVALID_AUTH_MGMT;
  ErrorCode AUTH_OLD_REVISION = io.metastore.api.error.ErrorCode.AUTH_OLD_REVISION;
  ErrorCode NO_LEADER = io.metastore.api.error.ErrorCode.NO_LEADER;
  ErrorCode NOT_LEADER = io.metastore.api.error.ErrorCode.NOT_LEADER;
  ErrorCode LEADER_CHANGED = io.metastore.api.error.ErrorCode.LEADER_CHANGED;
  ErrorCode NOT_CAPABLE = io.metastore.api.error.ErrorCode.NOT_CAPABLE;
  ErrorCode STOPPED = io.metastore.api.error.ErrorCode.STOPPED;
  ErrorCode TIMEOUT = io.metastore.api.error.ErrorCode.TIMEOUT;
  ErrorCode TIMEOUT_DUE_TO_LEADER_FAIL =
      io.metastore.api.error.ErrorCode.TIMEOUT_DUE_TO_LEADER_FAIL;
  ErrorCode TIMEOUT_DUE_TO_CONNECTION_LOST =
      io.metastore.api.error.ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST;
  ErrorCode TIMEOUT_WAIT_APPLIED_INDEX =
      io.metastore.api.error.ErrorCode.TIMEOUT_WAIT_APPLIED_INDEX;
  ErrorCode UNHEALTHY = io.metastore.api.error.ErrorCode.UNHEALTHY;
  ErrorCode CORRUPT = io.metastore.api.error.ErrorCode.CORRUPT;
  ErrorCode NOT_SUPPORTED_FOR_LEARNER = io.metastore.api.error.ErrorCode.NOT_SUPPORTED_FOR_LEARNER;
  ErrorCode BAD_LEADER_TRANSFEREE = io.metastore.api.error.ErrorCode.BAD_LEADER_TRANSFEREE;
  ErrorCode WRONG_DOWNGRADE_VERSION_FORMAT =
      io.metastore.api.error.ErrorCode.WRONG_DOWNGRADE_VERSION_FORMAT;
  ErrorCode INVALID_DOWNGRADE_TARGET_VERSION =
      io.metastore.api.error.ErrorCode.INVALID_DOWNGRADE_TARGET_VERSION;
  ErrorCode CLUSTER_VERSION_UNAVAILABLE =
      io.metastore.api.error.ErrorCode.CLUSTER_VERSION_UNAVAILABLE;
  ErrorCode DOWNGRADE_IN_PROCESS = io.metastore.api.error.ErrorCode.DOWNGRADE_IN_PROCESS;
  ErrorCode NO_INFLIGHT_DOWNGRADE = io.metastore.api.error.ErrorCode.NO_INFLIGHT_DOWNGRADE;
  ErrorCode CANCELED = io.metastore.api.error.ErrorCode.CANCELED;
  ErrorCode DEADLINE_EXCEEDED = io.metastore.api.error.ErrorCode.DEADLINE_EXCEEDED;
  ErrorCode OTHER = io.metastore.api.error.ErrorCode.OTHER;

  /** Former name of gRPC's status codes. */
  sealed interface Status permits io.metastore.api.error.ErrorCode.Status {
    Status OK = io.metastore.api.error.ErrorCode.Status.OK;
    Status CANCELLED = io.metastore.api.error.ErrorCode.Status.CANCELLED;
    Status UNKNOWN = io.metastore.api.error.ErrorCode.Status.UNKNOWN;
    Status INVALID_ARGUMENT = io.metastore.api.error.ErrorCode.Status.INVALID_ARGUMENT;
    Status DEADLINE_EXCEEDED = io.metastore.api.error.ErrorCode.Status.DEADLINE_EXCEEDED;
    Status NOT_FOUND = io.metastore.api.error.ErrorCode.Status.NOT_FOUND;
    Status ALREADY_EXISTS = io.metastore.api.error.ErrorCode.Status.ALREADY_EXISTS;
    Status PERMISSION_DENIED = io.metastore.api.error.ErrorCode.Status.PERMISSION_DENIED;
    Status RESOURCE_EXHAUSTED = io.metastore.api.error.ErrorCode.Status.RESOURCE_EXHAUSTED;
    Status FAILED_PRECONDITION = io.metastore.api.error.ErrorCode.Status.FAILED_PRECONDITION;
    Status ABORTED = io.metastore.api.error.ErrorCode.Status.ABORTED;
    Status OUT_OF_RANGE = io.metastore.api.error.ErrorCode.Status.OUT_OF_RANGE;
    Status UNIMPLEMENTED = io.metastore.api.error.ErrorCode.Status.UNIMPLEMENTED;
    Status INTERNAL = io.metastore.api.error.ErrorCode.Status.INTERNAL;
    Status UNAVAILABLE = io.metastore.api.error.ErrorCode.Status.UNAVAILABLE;
    Status DATA_LOSS = io.metastore.api.error.ErrorCode.Status.DATA_LOSS;
    Status UNAUTHENTICATED = io.metastore.api.error.ErrorCode.Status.UNAUTHENTICATED;

    static Status[] values() {
      return io.metastore.api.error.ErrorCode.Status.values();
    }

    static Status valueOf(String name) {
      return io.metastore.api.error.ErrorCode.Status.valueOf(name);
    }

    String name();

    int value();
  }

  static ErrorCode[] values() {
    return io.metastore.api.error.ErrorCode.values();
  }

  static ErrorCode valueOf(String name) {
    return name.equals("RANGE_STREAM_UNSUPPORTED")
        ? RANGE_STREAM_UNSUPPORTED
        : io.metastore.api.error.ErrorCode.valueOf(name);
  }

  static ErrorCode ofText(String text) {
    return io.metastore.api.error.ErrorCode.ofText(text);
  }

  String name();

  Status status();

  String text();
}
