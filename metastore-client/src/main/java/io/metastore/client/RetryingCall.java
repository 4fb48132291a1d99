package io.metastore.client;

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
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Call with one request and one response, also on methods that would allow streams. When the
 * connection breaks, an idempotent request is sent again, and any other only if it was not sent
 * yet. Runs on the channel's event loop.
 *
 * @param <Q> type of the request
 * @param <R> type of the response
 */
final class RetryingCall<Q, R> extends ClientCall.Listener<R> {
  static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final Duration RETRY_FIRST = Duration.ofMillis(10);
  private static final Duration RETRY_MAX = Duration.ofMillis(500);

  private final ClusterConnection connection;
  private final MethodDescriptor<Q, R> method;
  private final Q request;
  private final CallOptions options;
  private final Deadline deadline;
  private final CompletableFuture<R> answer;
  private final Duration retry;
  private @Nullable R response;
  private volatile boolean sent;
  private volatile String token = Session.NO_TOKEN;
  private boolean renewed;

  private RetryingCall(
      ClusterConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      CallOptions options,
      Deadline deadline,
      CompletableFuture<R> answer,
      Duration retry) {
    this.connection = connection;
    this.method = method;
    this.request = request;
    this.options = options;
    this.deadline = deadline;
    this.answer = answer;
    this.retry = retry;
  }

  /**
   * Sends a request.
   *
   * @param answerBytesMax a larger answer is refused
   */
  static <Q, R> CompletableFuture<R> send(
      ClusterConnection connection,
      MethodDescriptor<Q, R> method,
      Q request,
      Duration timeout,
      int answerBytesMax) {
    Deadline deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadline(deadline)
            .withWaitForReady()
            .withMaxInboundMessageSize(answerBytesMax);
    CompletableFuture<R> answer = new CompletableFuture<>();
    new RetryingCall<>(connection, method, request, options, deadline, answer, RETRY_FIRST).start();
    return answer;
  }

  /** Replaces the token in the headers of a request. */
  static void putToken(Metadata headers, String token) {
    headers.discardAll(TOKEN);
    if (!token.equals(Session.NO_TOKEN)) {
      headers.put(TOKEN, token);
    }
  }

  /** Fails the call. */
  void fail(MetastoreException failure) {
    answer.completeExceptionally(failure);
  }

  /** Sends the request, with the token of the connection's user if there is one. */
  void start() {
    if (connection.session().isEmpty() || method == EtcdMethods.AUTHENTICATE) {
      send(new Metadata());
      return;
    }
    CompletableFuture<Void> unused =
        connection
            .session()
            .get()
            .token()
            .handle(
                (known, failure) -> {
                  if (failure == null) {
                    token = known;
                    Metadata headers = new Metadata();
                    putToken(headers, known);
                    send(headers);
                  } else {
                    answer.completeExceptionally(failure);
                  }
                  return null;
                });
  }

  private void send(Metadata headers) {
    CallOptions traced =
        options.withStreamTracerFactory(
            new ClientStreamTracer.Factory() {
              @Override
              public ClientStreamTracer newClientStreamTracer(
                  ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new Tracer();
              }
            });
    boolean begun =
        connection.use(
            channel -> {
              ClientCall<Q, R> call = channel.newCall(method, traced);
              call.start(this, headers);
              call.request(2);
              call.sendMessage(request);
              call.halfClose();
            });
    if (!begun) {
      fail(MetastoreException.of(ErrorCode.STOPPED));
    }
  }

  @Override
  public void onMessage(R message) {
    if (response == null) {
      response = message;
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    if (response != null && (status.isOk() || method.getType() != MethodType.UNARY)) {
      answer.complete(response);
    } else if (!retriesWithNewToken(status) && !retriesLater(status)) {
      answer.completeExceptionally(
          connection.isClosed() && !sent
              ? MetastoreException.of(ErrorCode.STOPPED)
              : StatusErrors.of(status, sent));
    }
  }

  /**
   * Sends the request again, once, with a new token if the server refused the old one: a request
   * that is refused for its token was not executed.
   */
  private boolean retriesWithNewToken(Status status) {
    if (renewed || connection.session().isEmpty() || !Session.needsLogin(token, status)) {
      return false;
    }
    renewed = true;
    response = null;
    connection.session().get().forget(token);
    start();
    return true;
  }

  /**
   * Schedules the request to be sent again if the connection was lost, the request is idempotent or
   * was not sent, and there is time left.
   */
  private boolean retriesLater(Status status) {
    if ((sent && !method.isIdempotent())
        || !StatusErrors.isConnectionLost(status)
        || deadline.timeRemaining(TimeUnit.NANOSECONDS) <= retry.toNanos()) {
      return false;
    }
    Duration longer = retry.multipliedBy(2);
    RetryingCall<Q, R> again =
        new RetryingCall<>(
            connection,
            method,
            request,
            options,
            deadline,
            answer,
            longer.compareTo(RETRY_MAX) < 0 ? longer : RETRY_MAX);
    return connection.retry(again, retry);
  }

  /**
   * Tracer that records whether the request was sent: only then can the server have executed it.
   */
  private final class Tracer extends ClientStreamTracer {
    @Override
    public void outboundMessage(int sequence) {
      sent = true;
    }
  }
}
