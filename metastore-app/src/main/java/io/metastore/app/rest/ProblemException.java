package io.metastore.app.rest;

import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.http.HttpReply;
import io.metastore.core.task.Failures;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Map;

/** Refusal of a request. The client gets it as a problem in JSON (RFC 9457). */
final class ProblemException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient HttpReply reply;
  private final ErrorCode code;

  ProblemException(HttpReply reply) {
    this(reply, ErrorCode.OTHER);
  }

  private ProblemException(HttpReply reply, ErrorCode code) {
    super("status " + reply.status(), null, false, false);
    this.reply = reply;
    this.code = code;
  }

  /** Returns true if a call has failed with a code of the store. */
  static boolean has(Throwable failure, ErrorCode code) {
    return Failures.cause(failure) instanceof ProblemException problem && problem.code == code;
  }

  /** Returns the refusal of a request that is wrong, whatever the state of the store. */
  static ProblemException invalid(String detail) {
    return new ProblemException(
        HttpReply.problem(400, Status.Code.INVALID_ARGUMENT.value(), detail));
  }

  /** Returns the refusal of a request for something that does not exist. */
  static ProblemException notFound(String detail) {
    return new ProblemException(HttpReply.problem(404, Status.Code.NOT_FOUND.value(), detail));
  }

  /** Returns the refusal of a request that the present state of the store does not allow. */
  static ProblemException conflict(String detail) {
    return new ProblemException(
        HttpReply.problem(409, Status.Code.FAILED_PRECONDITION.value(), detail));
  }

  /** Returns the refusal of a method that a path does not have. */
  static ProblemException notAllowed(String allowed) {
    int code = Status.Code.UNIMPLEMENTED.value();
    return new ProblemException(
        HttpReply.problem(405, code, "allowed here: " + allowed)
            .with(Map.of(HttpHeaderNames.ALLOW.toString(), allowed)));
  }

  /** Returns the refusal with which a service has ended a call. */
  static ProblemException of(Status status) {
    return of(status, ErrorCode.ofText(String.valueOf(status.getDescription())), "");
  }

  /** Returns the refusal for a failed call of the typed API, with a text behind its reason. */
  static ProblemException of(MetastoreException e, String addition) {
    return of(
        Status.fromCodeValue(e.code().status().value()).withDescription(e.getMessage()),
        e.code(),
        addition);
  }

  private static ProblemException of(Status status, ErrorCode error, String addition) {
    String text = String.valueOf(status.getDescription());
    // Locks keep only the texts of errors, as in etcd.
    Status.Code code =
        status.getCode() == Status.Code.UNKNOWN
            ? Status.fromCodeValue(error.status().value()).getCode()
            : status.getCode();
    int http = httpStatus(code, error);
    HttpReply problem = HttpReply.problem(http, code.value(), text + addition);
    return new ProblemException(
        http == 401
            ? problem.with(Map.of(HttpHeaderNames.WWW_AUTHENTICATE.toString(), "Bearer"))
            : problem,
        error);
  }

  /** Returns the refusal with a code of the store. */
  static ProblemException of(ErrorCode code) {
    return of(Status.fromCodeValue(code.status().value()).withDescription(code.text()));
  }

  /**
   * Returns the HTTP status of an error. etcd's code alone is not enough: it has the same one for a
   * wrong parameter, a missing token and a value that is too large.
   */
  private static int httpStatus(Status.Code code, ErrorCode error) {
    return switch (error) {
      case USER_EMPTY, AUTH_FAILED, AUTH_OLD_REVISION -> 401;
      case PASSWORD_TOO_LONG -> 400;
      case COMPACTED -> 410;
      case REQUEST_TOO_LARGE -> 413;
      case REQUEST_TOO_MANY_REQUESTS -> 429;
      case MEMBER_NOT_ENOUGH_STARTED, SESSION_EXPIRED -> 409;
      case NO_SPACE, QUOTA_EXCEEDED -> 507;
      default ->
          switch (code) {
            case OK -> throw new IllegalStateException("refusal with the status OK");
            case INVALID_ARGUMENT, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case FAILED_PRECONDITION, ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 413;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case CANCELLED, UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
          };
    };
  }

  /** Returns the response for the client. */
  HttpReply reply() {
    return reply;
  }
}
