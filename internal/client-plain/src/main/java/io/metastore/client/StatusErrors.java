package io.metastore.client;

import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.task.Failures;
import java.nio.channels.ClosedChannelException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translation of gRPC statuses into the API's exceptions and error codes. */
final class StatusErrors {
  /**
   * Reason in gRPC's text for a call that had no connection in time, after the names of exceptions.
   * The text also has the stack trace.
   */
  private static final Pattern NO_CONNECTION =
      Pattern.compile(
          "Last Pick Failure=Status\\{(?s:.*?), cause=(?!null)(?:[\\w.$]+(?:Exception|Error): )*(.+)");

  /** The same if no exception has caused the failure. */
  private static final Pattern NO_CAUSE =
      Pattern.compile("Last Pick Failure=Status\\{code=\\w+, description=(.*?), cause=null");

  /** Beginning of gRPC's texts for a deadline, which go on with the state of its channel. */
  private static final Pattern NO_ANSWER =
      Pattern.compile(
          "^(CallOptions|Context) deadline|^ClientCall (was cancelled|started) .*deadline");

  private static final String CLASS_NAME = "[\\w.$]+(?:Exception|Error): ";

  private StatusErrors() {}

  /**
   * Returns the exception for a failed call.
   *
   * @param sent whether the request was sent and may have been executed
   */
  static MetastoreException of(Status status, boolean sent) {
    return Failures.withCause(classify(status, sent), status.getCause());
  }

  private static MetastoreException classify(Status status, boolean sent) {
    ErrorCode code = code(status);
    String message = message(status);
    MetastoreException failure = MetastoreException.of(code, message);
    if (!sent && failure instanceof UnknownOutcomeException) {
      return new UnavailableException(code, message);
    }
    if (code == ErrorCode.OTHER && isServerError(status)) {
      return sent
          ? new UnknownOutcomeException(code, message)
          : new UnavailableException(code, message);
    }
    // A stopping etcd server reports this also for requests that are in the log already.
    return sent && code == ErrorCode.STOPPED ? new UnknownOutcomeException(code, message) : failure;
  }

  /** Returns the reason of a failure in one line. */
  static String message(Status status) {
    if (isConnectionLost(status) && status.getCause() != null) {
      return "connection lost: " + plain(status.getCause());
    }
    String description = status.getDescription();
    if (description == null) {
      return status.getCode().name();
    }
    return Stream.of(NO_CONNECTION, NO_CAUSE)
        .flatMap(pattern -> pattern.matcher(description).results())
        .findFirst()
        .map(reason -> "no connection to a server in time: " + reason.group(1))
        .orElse(NO_ANSWER.matcher(description).find() ? "no answer in time" : description);
  }

  /** Returns what an exception says, without the names of classes. */
  private static String plain(Throwable cause) {
    String message = cause.getMessage();
    return message == null ? "closed by the other side" : message.replaceAll(CLASS_NAME, "");
  }

  /**
   * Returns the error code of a status: etcd's code if the text is etcd's, else the closest code.
   */
  static ErrorCode code(Status status) {
    String text = status.getDescription();
    ErrorCode code = text == null ? ErrorCode.OTHER : ErrorCode.ofText(text);
    if (code != ErrorCode.OTHER) {
      return code;
    }
    if (isConnectionLost(status)) {
      return ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST;
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> ErrorCode.TIMEOUT;
      case CANCELLED -> ErrorCode.CANCELED;
      case RESOURCE_EXHAUSTED -> ErrorCode.REQUEST_TOO_LARGE;
      case PERMISSION_DENIED -> ErrorCode.PERMISSION_DENIED;
      case UNAUTHENTICATED -> ErrorCode.INVALID_AUTH_TOKEN;
      // etcd has no error code for the others.
      default -> ErrorCode.OTHER;
    };
  }

  /** Returns the reason why a server has canceled a watch, in the form of a call's status. */
  static Status ofCanceledWatch(WatchResponse response) {
    // The reason has the form "rpc error: code = PermissionDenied desc = etcdserver: ...".
    return Status.UNKNOWN.withDescription(
        response.getCancelReason().replaceFirst(".* desc = ", ""));
  }

  /** Returns whether the server failed by no fault of the request, for example in its storage. */
  private static boolean isServerError(Status status) {
    return switch (status.getCode()) {
      case INTERNAL, UNKNOWN, DATA_LOSS, ABORTED -> true;
      default -> false;
    };
  }

  /**
   * Returns whether a stream may be opened again, perhaps on another server. A broken stream can
   * end with INTERNAL.
   */
  static boolean canReopen(Status status) {
    return isConnectionLost(status) || isReset(status) || status.getCode() == Status.Code.INTERNAL;
  }

  /**
   * Returns whether either end has reset a stream without a reason, as a server does that stops.
   */
  static boolean isReset(Status status) {
    return status.getCode() == Status.Code.CANCELLED
        && status.getCause() == null
        && ErrorCode.ofText(String.valueOf(status.getDescription())) == ErrorCode.OTHER;
  }

  /** Returns whether a member has not executed a request, because it has no leader or no vote. */
  static boolean isTurnedAway(Status status) {
    ErrorCode code = code(status);
    return code == ErrorCode.NO_LEADER || code == ErrorCode.NOT_SUPPORTED_FOR_LEARNER;
  }

  /** Returns whether a call has failed in a way in which it may not fail at another member. */
  static boolean blamesMember(Status status) {
    return isConnectionLost(status)
        || isTurnedAway(status)
        || isServerError(status)
        || status.getCode() == Status.Code.DEADLINE_EXCEEDED
        || isReset(status);
  }

  /** Returns whether the connection broke or the server closed it. */
  static boolean isConnectionLost(Status status) {
    return status.getCode() == Status.Code.UNAVAILABLE
        // gRPC's status for a call that begins while the connection breaks.
        || (status.getCode() == Status.Code.UNKNOWN
            && status.getCause() instanceof ClosedChannelException);
  }
}
