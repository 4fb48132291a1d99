package io.metastore.app.grpc;

import io.grpc.Metadata;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import java.time.Duration;
import java.util.Set;

/**
 * What etcd's Go client tries again, so that one member's passing trouble ends nothing for good
 * (ADR 79). Source: etcd {@code client/v3/retry.go}, {@code watch.go} and {@code lease.go}.
 * Stateless.
 */
final class ClientRetries {
  /**
   * Time for which a lagging replica keeps a call that its client repeats. A client with other
   * endpoints loses little time, and the 100 attempts of a client without any last almost a minute.
   */
  static final Duration WAIT_MAX = Duration.ofMillis(500);

  private static final String WATCH = WatchGrpc.getWatchMethod().getFullMethodName();
  private static final String LOGIN = AuthGrpc.getAuthenticateMethod().getFullMethodName();
  private static final Set<String> REPEATED =
      Set.of(
          WATCH,
          KVGrpc.getRangeMethod().getFullMethodName(),
          LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName(),
          LeaseGrpc.getLeaseTimeToLiveMethod().getFullMethodName(),
          ClusterGrpc.getMemberListMethod().getFullMethodName(),
          LOGIN);

  private ClientRetries() {}

  /** Returns true if clients repeat a call of this method after a timeout. */
  static boolean repeats(String method) {
    return REPEATED.contains(method);
  }

  /**
   * Returns the status with which a call ends. A client closes all watches of a stream for good,
   * unless the status is UNAVAILABLE. So the limits and the store of one member get that status
   * there. So does a replaced password, because a client that has the new one can resume.
   */
  static Status status(String method, ErrorCode reason) {
    return (isTroubleOfMember(reason) || reason == ErrorCode.INVALID_AUTH_TOKEN)
            && method.equals(WATCH)
        ? Status.UNAVAILABLE.withDescription(reason.text())
        : Statuses.of(reason);
  }

  /**
   * Rewords the failure of a Go client's login if the next attempt may succeed. Returns any other
   * status as it is.
   *
   * <p>That client logs in before it resumes a stream. If the login fails, it closes the watches
   * for good, unless the status is UNAVAILABLE and the text is none of etcd's.
   */
  static Status repeatableIfLogin(String method, Status status, Metadata headers) {
    if (!method.equals(LOGIN) || !RequestHeaders.isGoClient(headers)) {
      return status;
    }
    ErrorCode reason = ErrorCode.ofText(String.valueOf(status.getDescription()));
    boolean passing =
        Statuses.of(reason).getCode() == Status.Code.UNAVAILABLE
            || isTroubleOfMember(reason)
            || reason == ErrorCode.AUTH_OLD_REVISION;
    return passing ? Status.UNAVAILABLE.withDescription(reason.text() + ": log in again") : status;
  }

  private static boolean isTroubleOfMember(ErrorCode reason) {
    return reason == ErrorCode.REQUEST_TOO_MANY_REQUESTS || reason == ErrorCode.CORRUPT;
  }
}
