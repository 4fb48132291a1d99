package io.metastore.app.audit;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.audit.AuditLine.Outcome;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.MemberAddResponse;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.TxnResponse;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Request that has ended, with the rules for its lines in the audit log.
 *
 * @param method name of the gRPC method, without its service
 * @param response null after a failure, and for a stream
 * @param error null after a success
 */
public record AuditedRequest(
    String user,
    String address,
    String method,
    Message request,
    @Nullable Object response,
    Outcome outcome,
    @Nullable ErrorCode error) {
  private static final Set<String> ALWAYS_LOGGED =
      Set.of(
          "Authenticate",
          "AuthEnable",
          "AuthDisable",
          "UserAdd",
          "UserDelete",
          "UserChangePassword",
          "UserGrantRole",
          "UserRevokeRole",
          "RoleAdd",
          "RoleDelete",
          "RoleGrantPermission",
          "RoleRevokePermission",
          "MemberAdd",
          "MemberRemove",
          "MemberUpdate",
          "MemberPromote",
          "MoveLeader",
          "Downgrade",
          "FinalizeUpgrade",
          "Snapshot",
          "Compact");

  /** Returns true if a request may write keys. */
  public static boolean writes(Message request) {
    return !KeyWrite.of(request, null).isEmpty();
  }

  /**
   * Adds the request's lines to a log. Most requests have none.
   *
   * @param restored the revision that the client says it restores; null for other requests
   */
  public void addTo(AuditLog log, @Nullable Long restored) {
    List<KeyWrite> writes = KeyWrite.of(request, response);
    if (restored != null && !writes.isEmpty()) {
      log.add(
          line("Restore", writes.getFirst().request())
              .with("last_key", writes.getLast().key())
              .with("count", writes.size())
              .with("to_revision", restored));
    }
    for (KeyWrite write : writes) {
      if (log.prefixes().stream().anyMatch(write::touches)) {
        log.add(line(write.action(), write.request()));
        if (outcome == Outcome.DENIED || outcome == Outcome.FAILED) {
          return; // nothing was written, so one line is enough
        }
      }
    }
    if (outcome == Outcome.DENIED || isLogged(log)) {
      log.add(line(method, writes.isEmpty() ? request : writes.getFirst().request()));
    }
  }

  private boolean isLogged(AuditLog log) {
    return switch (request) {
      case AlarmRequest alarm -> alarm.getAction() != AlarmRequest.AlarmAction.GET;
      case MirrorCommand mirror -> mirror.hasUsers() || mirror.hasEnd();
      // Neither the request nor its response names the keys that it deletes.
      case LeaseRevokeRequest unused -> !log.prefixes().isEmpty();
      default -> ALWAYS_LOGGED.contains(method);
    };
  }

  private AuditLine line(String action, Message subject) {
    AuditLine line = new AuditLine(action, outcome).with("user", user).with("address", address);
    switch (subject) {
      case AuthenticateRequest login -> line.with("action", "Login").with("user", login.getName());
      case MirrorCommand mirror ->
          line.with("action", "Migrate").with("operation", mirror.getChangeCase());
      default -> RequestFields.copy(subject, line);
    }
    switch (response) {
      case PutResponse put -> line.with("revision", put.getHeader().getRevision());
      case TxnResponse txn -> line.with("revision", txn.getHeader().getRevision());
      case DeleteRangeResponse delete ->
          line.with("revision", delete.getHeader().getRevision())
              .with("count", delete.getDeleted());
      case MemberAddResponse added -> RequestFields.copy(added.getMember(), line);
      case null, default -> {}
    }
    // The text of a code is fixed, whereas the message of a failure may quote the request.
    return error == null ? line : line.with("error", error.text());
  }
}
