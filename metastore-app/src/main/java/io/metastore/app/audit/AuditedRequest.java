package io.metastore.app.audit;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.audit.AuditLine.Outcome;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.MemberAddResponse;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.QuotaListRequest;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.TxnResponse;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Request that has ended, with the rules for its lines in the audit log.
 *
 * @param method name of the gRPC method, without its service
 * @param response null after a failure, and for a stream
 * @param error null after a success
 */
public record AuditedRequest(
    AuditedCaller caller,
    String method,
    Message request,
    @Nullable Object response,
    Outcome outcome,
    @Nullable ErrorCode error) {
  /**
   * Attribute of the calls that the member itself makes for a restore: the revision that is
   * restored. Unlike a header, a client cannot set it.
   */
  public static final Attributes.Key<Long> RESTORED = Attributes.Key.create("restored-revision");

  private static final Pattern ALWAYS_LOGGED =
      Pattern.compile(
          "(Auth|User|Role|Member)(?!Get|List|Status).*"
              + "|MoveLeader|Downgrade|FinalizeUpgrade|Snapshot|Compact");

  /** A short deadline gives anybody an unknown outcome, before any check of permissions. */
  private static final int UNKNOWN_WRITES_MAX = 128;

  /**
   * Restore of which a request is a part.
   *
   * @param revision the revision that is restored
   * @param claimed true if only the client says so, which the member cannot check
   */
  public record Restore(long revision, boolean claimed) {}

  /** Returns true if a request may write keys. */
  public static boolean writes(Message request) {
    return !KeyWrite.of(request, null).isEmpty();
  }

  /**
   * Adds the request's lines to a log. Most requests have none.
   *
   * @param restore null unless the request is a part of a restore
   */
  public void addTo(AuditLog log, @Nullable Restore restore) {
    List<KeyWrite> writes = KeyWrite.of(request, response);
    if (restore != null && !writes.isEmpty() && outcome != Outcome.DENIED) {
      AuditLine line =
          line("Restore", writes.getFirst().request())
              .with("last_key", writes.getLast().key())
              .with("count", writes.size())
              .with("to_revision", restore.revision());
      log.add(restore.claimed() ? line.with("claimed_by", "client") : line);
    }
    List<KeyWrite> chosen =
        writes.stream().filter(write -> log.prefixes().stream().anyMatch(write::touches)).toList();
    int shown =
        switch (outcome) {
          case OK -> chosen.size();
          case UNKNOWN -> UNKNOWN_WRITES_MAX;
          case DENIED, FAILED -> 1;
        };
    for (KeyWrite write : chosen.subList(0, Math.min(shown, chosen.size()))) {
      AuditLine line = line(write.action(), write.request());
      log.add(shown < chosen.size() ? line.with("writes", chosen.size()) : line);
    }
    if (chosen.isEmpty() && (outcome == Outcome.DENIED || isLogged(log))) {
      log.add(line(method, writes.isEmpty() ? request : writes.getFirst().request()));
    }
  }

  private boolean isLogged(AuditLog log) {
    return switch (request) {
      case AlarmRequest alarm -> alarm.getAction() != AlarmRequest.AlarmAction.GET;
      case MirrorCommand mirror -> mirror.hasUsers() || mirror.hasEnd();
      case QuotaSetRequest _ -> true;
      case QuotaRemoveRequest _ -> true;
      // Neither the request nor its response names the keys that it deletes.
      case LeaseRevokeRequest _ -> !log.prefixes().isEmpty();
      default -> ALWAYS_LOGGED.matcher(method).matches();
    };
  }

  private AuditLine line(String action, Message subject) {
    AuditLine line =
        new AuditLine(action, outcome)
            .with("user", caller.user())
            .with("address", caller.address());
    if (outcome != Outcome.OK || writes(subject) || subject instanceof LeaseRevokeRequest) {
      line.lowerPriority(caller);
    }
    switch (subject) {
      case AuthenticateRequest _ -> line.with("action", "Login");
      case MirrorCommand mirror ->
          line.with("action", "Migrate").with("operation", mirror.getChangeCase());
      case QuotaSetRequest set -> RequestFields.copy(set, line.with("action", "QuotaSet"));
      case QuotaRemoveRequest one -> RequestFields.copy(one, line.with("action", "QuotaRemove"));
      case QuotaListRequest _ -> line.with("action", "QuotaList");
      default -> RequestFields.copy(subject, line);
    }
    switch (response) {
      case PutResponse put -> line.with("revision", put.getHeader().getRevision());
      case LeaseRevokeResponse revoke -> line.with("revision", revoke.getHeader().getRevision());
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
