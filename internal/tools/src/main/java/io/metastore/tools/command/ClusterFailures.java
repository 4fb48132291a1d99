package io.metastore.tools.command;

import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.client.CommandClient;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.protocol.history.PastKeys;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.net.URI;
import java.util.function.Supplier;

/** Exit codes and remedies for the failures of requests. Stateless. */
final class ClusterFailures {
  private ClusterFailures() {}

  /**
   * Returns the failure for the user.
   *
   * @param permission the remedy if a permission is missing
   */
  static CommandFailure explain(
      MetastoreException e, String endpoints, Supplier<String> permission) {
    String reason = reason(e);
    if (CommandClient.isUnreachable(e)) {
      return new CommandFailure(ExitCodes.UNAVAILABLE, reason);
    }
    if (!(e instanceof RefusedException)
        && e.code() != ErrorCode.LEARNER_NOT_READY
        && e.code() != ErrorCode.UNHEALTHY) {
      String outcome = e instanceof UnknownOutcomeException ? "; a write may have happened" : "";
      return new CommandFailure(
          ExitCodes.UNAVAILABLE, endpoints + ": " + reason + outcome + "; see `metastore status`");
    }
    // A member that refuses for lack of memory names another remedy itself.
    boolean named = String.valueOf(e.getMessage()).startsWith(ErrorCode.NO_SPACE.text() + ":");
    String remedy = named ? "" : remedy(e.code(), permission);
    return new CommandFailure(
        exitCode(e.code()), remedy.isEmpty() ? reason : reason + ": " + remedy);
  }

  /** Returns the first line of a failure, without etcd's prefixes. */
  static String reason(MetastoreException e) {
    if (!(e instanceof RefusedException) && Obstacle.of(e).isDefinite()) {
      return Obstacle.describe(e);
    }
    return String.valueOf(e.getMessage())
        .lines()
        .findFirst()
        .orElse("")
        .replaceFirst("^(etcdserver: |metastore: )?(mvcc: )?", "");
  }

  /**
   * Returns the failure of a call to one endpoint, with the remedy if its connection has failed.
   */
  static String at(URI endpoint, Status failure) {
    Diagnosis diagnosis = CommandClient.diagnose(endpoint, failure);
    return failure.getCause() == null ? diagnosis.cause() : diagnosis.text();
  }

  /** Returns the refusal of a call to one endpoint. */
  static MetastoreException refusal(Status failure) {
    String text = String.valueOf(failure.getDescription());
    ErrorCode code = ErrorCode.ofText(text);
    return code == ErrorCode.OTHER
        ? MetastoreException.of(code)
        : MetastoreException.of(code, text);
  }

  static int exitCode(ErrorCode code) {
    return switch (code) {
      case KEY_NOT_FOUND,
          COMPACTED,
          FUTURE_REV,
          LEASE_NOT_FOUND,
          MEMBER_NOT_FOUND,
          USER_NOT_FOUND,
          ROLE_NOT_FOUND ->
          ExitCodes.NOT_FOUND;
      case AUTH_FAILED, NO_PASSWORD_USER, PERMISSION_DENIED, INVALID_AUTH_TOKEN, USER_EMPTY ->
          ExitCodes.DENIED;
      default -> ExitCodes.FAILED;
    };
  }

  private static String remedy(ErrorCode code, Supplier<String> permission) {
    return switch (code) {
      case COMPACTED -> "`metastore history KEY` shows what is left, and " + PastKeys.FROM_BACKUP;
      case FUTURE_REV -> "`metastore status` shows the current revision";
      case USER_EMPTY -> "authentication is on; log in with --user or a context";
      case PERMISSION_DENIED -> permission.get();
      case AUTH_FAILED ->
          "check --user and its password, or ask root to run `metastore user passwd USER`";
      case NO_PASSWORD_USER -> "log in with the user's certificate, in --cert and --key";
      case NO_SPACE ->
          "add space, or delete keys, run `metastore compact`, then `metastore alarm disarm`";
      case ROOT_USER_NOT_EXIST -> "run `metastore user add root`";
      case ROOT_ROLE_NOT_EXIST -> "run `metastore user grant root root`";
      case LEARNER_NOT_READY -> "try again when `metastore status` shows no lag";
      case MEMBER_NOT_ENOUGH_STARTED, UNHEALTHY -> "see `metastore status`";

      default -> "";
    };
  }
}
