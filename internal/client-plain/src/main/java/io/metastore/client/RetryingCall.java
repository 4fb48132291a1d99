package io.metastore.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Backoff;
import io.metastore.core.task.Failures;
import io.metastore.protocol.Call;
import io.metastore.protocol.typed.RestoreHeader;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Call with one request and one response, also on methods that would allow streams. Runs on the
 * event loop.
 *
 * <p>An idempotent request is sent again if its member fails, and also to each endpoint that
 * becomes the current one meanwhile; the first response counts. Any other request has one attempt
 * at a time, and another one only if the last was certainly not executed.
 *
 * @param <Q> type of the request
 * @param <R> type of the response
 */
final class RetryingCall<Q extends Message, R extends Message> implements EndpointFailover.Traffic {
  private static final Duration RETRY_FIRST = Duration.ofMillis(10);
  private static final Duration RETRY_MAX = Duration.ofMillis(250);

  /** Time without a response after which the endpoint is probed. The attempt continues. */
  private static final Duration SLOW = Duration.ofMillis(250);

  private final ClusterConnection connection;
  private final EndpointFailover failover;
  private final Call<Q, R> method;
  private final Q request;
  private final boolean idempotent;
  private final MethodDescriptor<Q, R> descriptor;
  private final CallOptions options;
  private final Deadline deadline;
  private final LoopTimer retryTimer;
  private final @Nullable String restored = RestoreHeader.value().orElse(null);
  private final CompletableFuture<R> answer = new CompletableFuture<>();

  // The fields below belong to the event loop.
  private final Map<EndpointChannel, Attempt> attempts = new HashMap<>();
  private final Backoff backoff = new Backoff(RETRY_FIRST, RETRY_MAX);
  // The endpoint that has refused a token last. Tokens expire on each member separately.
  private @Nullable EndpointChannel refusedToken;

  private RetryingCall(
      ClusterConnection connection,
      Call<Q, R> method,
      Q request,
      Duration timeout,
      int answerBytesMax) {
    this.connection = connection;
    this.method = method;
    this.request = request;
    idempotent = method.isIdempotent(request);
    descriptor = EtcdMethods.of(method, request);
    failover = connection.failover();
    retryTimer = new LoopTimer(connection);
    deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
    options =
        connection
            .callOptions()
            .withDeadline(deadline)
            .withWaitForReady()
            .withMaxInboundMessageSize(answerBytesMax);
  }

  /**
   * Sends a request. Any thread may call this.
   *
   * @param answerBytesMax a larger answer is refused
   */
  static <Q extends Message, R extends Message> CompletableFuture<R> send(
      ClusterConnection connection,
      Call<Q, R> method,
      Q request,
      Duration timeout,
      int answerBytesMax) {
    RetryingCall<Q, R> call =
        new RetryingCall<>(connection, method, request, timeout, answerBytesMax);
    return connection.execute(call::begin)
        ? call.answer
        : CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.STOPPED));
  }

  private void begin() {
    failover.add(this);
    attempt();
  }

  private void succeed(R response) {
    if (answer.complete(response)) {
      end();
    }
  }

  private void fail(Throwable failure) {
    if (answer.completeExceptionally(failure)) {
      end();
    }
  }

  /** No dependent of the answer: a caller that wakes from its wait would run it too. */
  private void end() {
    failover.remove(this);
    retryTimer.cancel();
    attempts.values().forEach(Attempt::cancel);
  }

  /** Sends the request, with the token of the connection's user if there is one. */
  private void attempt() {
    if (connection.session().isEmpty() || method == Call.AUTHENTICATE) {
      attempt(Session.NO_TOKEN);
    } else {
      attemptWith(connection.session().get().token());
    }
  }

  private void attemptWith(CompletableFuture<String> login) {
    var _ =
        login.whenComplete(
            (token, failure) -> {
              if (failure == null) {
                attempt(token);
              } else if (attempts.isEmpty()) {
                fail(failure);
              }
            });
  }

  private void attempt(String token) {
    if (connection.isClosed()) {
      abort();
    } else if (!answer.isDone() && (attempts.isEmpty() || idempotent)) {
      attempts.computeIfAbsent(failover.pick(), endpoint -> new Attempt(endpoint, token).start());
    }
  }

  @Override
  public void move() {
    if (attempts.isEmpty() || idempotent) {
      attempt();
    } else if (!isSent()) {
      // Only the end of the attempt proves that the request stays unsent.
      attempts.values().forEach(Attempt::cancel);
    }
  }

  @Override
  public void abort() {
    fail(
        MetastoreException.of(
            isSent() ? ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST : ErrorCode.STOPPED));
  }

  @Override
  public void giveUp(MetastoreException failure) {
    if (!isSent()) {
      fail(failure);
    }
  }

  private boolean isSent() {
    return attempts.values().stream().anyMatch(attempt -> attempt.sent);
  }

  private void failed(Attempt failed, Status status) {
    boolean memberFailed = StatusErrors.blamesMember(status);
    if (memberFailed) {
      failover.suspect(failed.endpoint);
    }
    boolean turnedAway = connection.hasAlternatives() && StatusErrors.isTurnedAway(status);
    boolean lost = StatusErrors.isReset(status) || StatusErrors.isConnectionLost(status);
    Duration retry = backoff.next();
    if (needsLogin(failed, status)) {
      refusedToken = failed.endpoint;
      attemptWith(connection.session().orElseThrow().tokenAfter(failed.token));
    } else if ((turnedAway || (lost && (!failed.sent || idempotent)))
        && deadline.timeRemaining(TimeUnit.NANOSECONDS) > retry.toNanos()) {
      retryTimer.set(retry, this::attempt);
    } else if (status.getCode() == Status.Code.UNIMPLEMENTED && method.isOptional()) {
      fail(MetastoreException.of(ErrorCode.NOT_CAPABLE));
    } else if (attempts.isEmpty() || !memberFailed) {
      ErrorCode code = StatusErrors.code(status);
      fail(turnedAway ? new UnavailableException(code, code.text()) : failure(failed, status));
    }
  }

  private MetastoreException failure(Attempt failed, Status status) {
    MetastoreException failure = StatusErrors.of(status, failed.sent);
    // gRPC tells only a probe why there is no connection, not a call that waits for one.
    return failed.sent
        ? failure
        : failover
            .unreachable()
            .orElseGet(() -> Failures.withCause(failure, failover.obstacleCause().orElse(null)));
  }

  /**
   * Returns true if a member has refused the token for the first time. Such a request was not
   * executed.
   */
  private boolean needsLogin(Attempt failed, Status status) {
    return !failed.endpoint.equals(refusedToken)
        && connection.session().isPresent()
        && method != Call.AUTHENTICATE
        && Session.needsLogin(failed.token, status);
  }

  /** One gRPC call at one endpoint. */
  private final class Attempt extends ClientCall.Listener<R> {
    private final EndpointChannel endpoint;
    private final String token;
    private final ClientCall<Q, R> call;
    private final LoopTimer slowTimer = new LoopTimer(connection);
    private @Nullable R response;
    // Set by the thread that passes the request to a connection.
    private volatile boolean sent;

    Attempt(EndpointChannel endpoint, String token) {
      this.endpoint = endpoint;
      this.token = token;
      call = endpoint.channel().newCall(descriptor, options.withStreamTracerFactory(new Tracers()));
    }

    Attempt start() {
      // A write that waited at a member without a leader could not be sent to another member.
      Metadata headers = CallHeaders.of(token, connection.hasAlternatives() && !idempotent);
      if (restored != null) {
        headers.put(CallHeaders.RESTORE, restored);
      }
      call.start(this, headers);
      call.request(2);
      call.sendMessage(request);
      call.halfClose();
      slowTimer.set(SLOW, this::suspect);
      return this;
    }

    private void suspect() {
      failover.suspect(endpoint);
      // Again, because the member may fail after it has answered the probe.
      slowTimer.set(SLOW.multipliedBy(2), this::suspect);
    }

    void cancel() {
      call.cancel("the call has moved to another endpoint", null);
    }

    @Override
    public void onMessage(R message) {
      if (response == null) {
        response = message;
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      slowTimer.cancel();
      attempts.remove(endpoint);
      if (MissingTls.REFUSAL.equals(status.getDescription())) {
        sent = false;
      }
      if (sent) {
        failover.answered();
      }
      if (response != null && (status.isOk() || descriptor.getType() != MethodType.UNARY)) {
        succeed(response);
      } else if (connection.isClosed() && !sent) {
        abort();
      } else if (!answer.isDone()) {
        failed(this, status);
      }
    }

    /** Records whether the request was sent: only then can the server have executed it. */
    private final class Tracers extends ClientStreamTracer.Factory {
      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void outboundMessage(int sequence) {
            sent = true;
          }
        };
      }
    }
  }
}
