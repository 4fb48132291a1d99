package io.metastore.app.grpc;

import com.google.common.primitives.Longs;
import com.google.protobuf.Message;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.app.audit.AuditLine.Outcome;
import io.metastore.app.audit.AuditedCaller;
import io.metastore.app.audit.AuditedRequest;
import io.metastore.app.auth.CertificateUser;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.task.Failures;
import io.metastore.protocol.typed.RestoreHeader;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Observer of one request, which reports the caller and the outcome to the audit log. Thread-safe.
 */
final class CallAudit {
  private static final Metadata.Key<String> RESTORE =
      Metadata.Key.of(RestoreHeader.NAME, Metadata.ASCII_STRING_MARSHALLER);

  private final Callers callers;
  private final ServerCall<?, ?> call;
  private final Message request;
  private final AuditedRequest.@Nullable Restore restore;
  private final @Nullable String claimed; // the name that came with a password
  private volatile String user; // that of the certificate, until the caller is identified
  private volatile boolean identified;

  CallAudit(Callers callers, ServerCall<?, ?> call, Metadata headers, Message request) {
    this.callers = callers;
    this.call = call;
    this.request = request;
    restore = restore(call, headers);
    claimed = callers.claimedUser(headers);
    user = Objects.toString(call.getAttributes().get(CertificateUser.KEY), "");
  }

  private static AuditedRequest.@Nullable Restore restore(ServerCall<?, ?> call, Metadata headers) {
    Long own = call.getAttributes().get(AuditedRequest.RESTORED);
    if (own != null) {
      return new AuditedRequest.Restore(own, false);
    }
    Long claimed = Longs.tryParse(Objects.toString(headers.get(RESTORE), ""));
    return claimed == null ? null : new AuditedRequest.Restore(claimed, true);
  }

  void identified(@Nullable Identity caller) {
    if (caller != null && !caller.user().isEmpty()) {
      user = caller.user();
      identified = true;
    }
  }

  /**
   * Returns an action that notes its caller, and whose write has an outcome even if the client
   * leaves.
   */
  <Q, R> UnaryMethod.Action<Q, R> observe(UnaryMethod.Action<Q, R> action) {
    return (caller, message, timeout) -> {
      identified(caller);
      CompletableFuture<R> started = action.start(caller, message, timeout);
      return AuditedRequest.writes(request) ? new Uncancellable<>(started) : started;
    };
  }

  void ended(Status status) {
    ErrorCode code = ErrorCode.ofText(String.valueOf(status.getDescription()));
    ended(null, status.isOk() ? null : MetastoreException.of(code));
  }

  void ended(@Nullable Object result, @Nullable Throwable failure) {
    if (failure == null) {
      report(result instanceof OpenResponse<?> open ? open.outline() : result, Outcome.OK, null);
    } else if (Failures.cause(failure) instanceof MetastoreException e) {
      // Locks and elections keep only the text of an error.
      MetastoreException known =
          e.code() == ErrorCode.OTHER
              ? MetastoreException.of(ErrorCode.ofText(String.valueOf(e.getMessage())))
              : e;
      report(null, outcome(known), known.code());
    } else {
      report(null, Outcome.UNKNOWN, call.isCancelled() ? ErrorCode.CANCELED : ErrorCode.OTHER);
    }
  }

  private Outcome outcome(MetastoreException failure) {
    return switch (failure.code()) {
      case PERMISSION_DENIED,
          USER_EMPTY,
          INVALID_AUTH_TOKEN,
          AUTH_OLD_REVISION,
          AUTH_FAILED,
          NO_PASSWORD_USER ->
          Outcome.DENIED;
      // A certificate or a signed token may name a user that does not exist.
      case USER_NOT_FOUND ->
          callers.authenticationRequired() && !callers.isUser(user)
              ? Outcome.DENIED
              : Outcome.FAILED;
      case OTHER -> Outcome.UNKNOWN;
      default -> failure instanceof UnknownOutcomeException ? Outcome.UNKNOWN : Outcome.FAILED;
    };
  }

  private void report(@Nullable Object response, Outcome outcome, @Nullable ErrorCode error) {
    if (request instanceof AuthenticateRequest login) {
      // An unknown name is often a password in the wrong field.
      user = outcome == Outcome.OK || callers.isUser(login.getName()) ? login.getName() : "";
    } else if (claimed != null && outcome == Outcome.DENIED) {
      user = callers.isUser(claimed) ? claimed : "";
    }
    String address =
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress at
            ? NetUtil.toSocketAddressString(at)
            : "unix";
    String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
    boolean claims = request instanceof AuthenticateRequest || (claimed != null && !identified);
    var caller = new AuditedCaller(user, address, !claims && callers.isUser(user));
    new AuditedRequest(caller, method, request, response, outcome, error)
        .addTo(callers.audit(), restore);
  }

  /** Copy of a future that only the original completes. */
  static final class Uncancellable<R> extends CompletableFuture<R> {
    Uncancellable(CompletableFuture<R> original) {
      var _ = original.thenApply(this::complete).exceptionally(this::completeExceptionally);
    }

    @Override
    public boolean cancel(boolean interrupt) {
      return false;
    }
  }
}
