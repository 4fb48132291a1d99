package io.metastore.app.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.account.Account;
import io.metastore.app.account.TrafficReports;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.app.metrics.GoCodes;
import io.metastore.app.port.GrpcConnections;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.task.Failures;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Call of Watch: passes requests to a watch stream of the store, and responses to the client as
 * fast as the client receives them.
 *
 * <p>Thread-safe. Requests arrive on an event loop, one at a time, and only after the stream has
 * requested the next one. Responses come on the store's threads. As in etcd, a client that has
 * half-closed the call still receives responses.
 */
final class WatchMethod extends ServedCall<WatchRequest, WatchResponse>
    implements WatchReceiver, TrafficReports.WatchingCall {
  private static final Status NOT_CURRENT =
      Status.UNAVAILABLE.withDescription(
          "this member may lack changes, because it cannot catch up with a leader; resume at"
              + " another member");

  private volatile @Nullable WatchStream stream; // set once, unless the call is refused
  // Takes precedence over the reason with which the stream ends.
  private volatile @Nullable Status refusal;

  WatchMethod(
      Methods methods,
      CallMetrics.Method counters,
      ServerCall<WatchRequest, WatchResponse> call,
      Metadata headers) {
    super(methods, counters, call, headers, /* pauses= */ true);
  }

  @Override
  void accept() {
    stream = methods.callers().store().watch(this);
    methods.callers().accounts().watching().add(this);
    if (addToOpenStreams()) {
      call.request(1);
    }
  }

  private WatchStream stream() {
    return Objects.requireNonNull(stream, "stream");
  }

  @Override
  void refuse(Status reason) {
    refusal = reason;
    // The stream ends the call, after the response that is being sent.
    stream().end(ErrorCode.REQUEST_TOO_LARGE);
  }

  @Override
  public void onHalfClose() {}

  @Override
  void execute(WatchRequest message) {
    meter.received(message);
    if (message.hasProgressRequest()
        && call.getAttributes().get(ServiceCall.CONFIRMS_PROGRESS) != null) {
      requestIfCurrent(message);
      return;
    }
    if (!message.hasCreateRequest()) {
      stream().request(message);
      return;
    }
    // The stream requests the next message only after this one has its response.
    var _ =
        methods
            .callers()
            .admit(this, null)
            .whenComplete(
                (admitted, failure) -> {
                  if (failure == null) {
                    create(message);
                  } else {
                    // Not a denial: the client may try again, here or on another member.
                    stream()
                        .end(
                            Failures.cause(failure) instanceof MetastoreException refused
                                ? refused.code()
                                : ErrorCode.STOPPED);
                  }
                });
  }

  /** The barrier waits for the request timeout, so an election ends no watch. */
  private void requestIfCurrent(WatchRequest progress) {
    var _ =
        methods
            .callers()
            .auth()
            .currentState()
            .whenComplete(
                (current, failure) -> {
                  if (failure == null) {
                    stream().request(progress);
                  } else if (Failures.cause(failure) instanceof MetastoreException refused
                      && refused.code() == ErrorCode.REQUEST_TOO_MANY_REQUESTS) {
                    // That says nothing about the member. An empty request gets no response.
                    stream().request(WatchRequest.getDefaultInstance());
                  } else {
                    refusal = NOT_CURRENT;
                    stream().end(ErrorCode.TIMEOUT);
                  }
                });
  }

  private void create(WatchRequest message) {
    var _ =
        methods
            .callers()
            .identifyForStream(call.getAttributes(), headers, meter)
            .whenComplete(
                (caller, failure) -> {
                  if (caller != null) {
                    stream().restrictTo(caller);
                  }
                  stream().request(message, denial(message, caller, failure));
                });
  }

  /**
   * Returns the reason for denying a watch, in the format of etcd's client library; empty if the
   * client may create it.
   */
  private String denial(
      WatchRequest message, @Nullable Identity caller, @Nullable Throwable failure) {
    try {
      if (caller != null) {
        methods.callers().permissions(caller).check(message.getCreateRequest());
        return "";
      }
    } catch (MetastoreException e) {
      return deny(message, caller, e.code());
    }
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    // As in etcd, every other failure is reported as a denial.
    return deny(
        message,
        caller,
        cause instanceof MetastoreException refused
                && refused.code() == ErrorCode.INVALID_AUTH_TOKEN
            ? refused.code()
            : ErrorCode.PERMISSION_DENIED);
  }

  private String deny(WatchRequest message, @Nullable Identity caller, ErrorCode code) {
    denied(caller, message.getCreateRequest(), code);
    return "rpc error: code = "
        + GoCodes.name(Statuses.of(code).getCode())
        + " desc = "
        + code.text();
  }

  @Override
  void ready() {
    if (stream != null) {
      stream.ready();
    }
  }

  @Override
  void released() {
    input.close();
    methods.callers().accounts().watching().remove(this);
    if (stream != null) {
      stream.close();
    }
  }

  @Override
  public void stop(ErrorCode reason) {
    stream().end(reason);
  }

  @Override
  public Account account() {
    return meter.account();
  }

  @Override
  public void forEachWatch(Consumer<WatchCreateRequest> action) {
    stream().forEachWatch(action);
  }

  @Override
  public void handOver() {
    boolean leaving = GrpcConnections.isLeaving(call.getAttributes());
    if (leaving && RequestHeaders.isOurClient(headers)) {
      stream().handOver();
    } else if (leaving && RequestHeaders.isGoClient(headers)) {
      // It passes each notice to its program, which may expect an event in every response.
      stream().handOverSilently();
    }
  }

  @Override
  public void denied(@Nullable Identity caller, WatchCreateRequest keys, ErrorCode reason) {
    CallAudit audit = audit(new Metadata(), keys);
    if (audit != null) {
      audit.identified(caller);
      audit.ended(Statuses.of(reason));
    }
  }

  @Override
  public boolean joinsFragments() {
    boolean ofRestApi = call.getAttributes().get(ServiceCall.JOINS_FRAGMENTS) != null;
    return ofRestApi || RequestHeaders.isGoClient(headers) || RequestHeaders.isOurClient(headers);
  }

  @Override
  public boolean isReady() {
    return call.isReady();
  }

  @Override
  public void send(WatchResponse response) {
    meter.sent(response);
    write(response);
  }

  @Override
  public void readyForRequest() {
    input.freeMessage();
    call.request(1);
  }

  @Override
  public void end(ErrorCode reason) {
    // A corrupt store may have sent wrong events, so its client must not just resume.
    Status status =
        hasWritten() && reason == ErrorCode.CORRUPT ? Statuses.of(reason) : streamEnd(reason);
    end(Objects.requireNonNullElse(refusal, status));
  }
}
