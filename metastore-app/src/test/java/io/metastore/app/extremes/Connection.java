package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Connection to a member, as one user. Thread-safe.
 *
 * @param token empty without authentication
 * @param slow whether the client pauses before it takes a response
 */
record Connection(ManagedChannel channel, String token, boolean slow) {
  /** Longest time for a request and its retries. Only a failing test reaches it. */
  static final Duration DEADLINE = Duration.ofMinutes(3);

  private static final long FIRST_PAUSE_MILLIS = 500;
  private static final long PAUSE_MILLIS = 2;
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  static NettyChannelBuilder to(int port, boolean slow) {
    return NettyChannelBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
        .usePlaintext()
        .directExecutor()
        .disableRetry()
        .flowControlWindow(slow ? 64 << 10 : 4 << 20)
        .maxInboundMessageSize(Integer.MAX_VALUE);
  }

  /** Returns the headers of a call with a token, which may be empty. */
  static Metadata headers(String token) {
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(TOKEN, token);
    }
    return headers;
  }

  /** Returns the response to one request. */
  <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws InterruptedException {
    List<R> responses = new ArrayList<>();
    boolean ends = method.getType().clientSendsOneMessage();
    stream(method, request, response -> responses.add(response) && ends);
    assertEquals(1, responses.size(), "responses to one request");
    return responses.getFirst();
  }

  /** Passes the responses to a receiver until the call ends or the receiver returns false. */
  <Q, R> void stream(MethodDescriptor<Q, R> method, Q request, Predicate<R> receiver)
      throws InterruptedException {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(DEADLINE);
    ClientCall<Q, R> call = channel.newCall(method, options);
    Inbox<R> inbox = new Inbox<>();
    call.start(inbox, headers(token));
    try {
      call.sendMessage(request);
      if (method.getType().clientSendsOneMessage()) {
        call.halfClose();
      }
      long pauseMillis = FIRST_PAUSE_MILLIS;
      do {
        TimeUnit.MILLISECONDS.sleep(slow ? pauseMillis : 0);
        pauseMillis = PAUSE_MILLIS;
        call.request(1);
      } while (inbox.take().filter(receiver).isPresent());
    } finally {
      call.cancel("the client has finished", null);
    }
  }

  /** Responses of a call, on their way from gRPC's thread to the client's. */
  private static final class Inbox<R> extends ClientCall.Listener<R> {
    private final BlockingQueue<Optional<R>> responses = new LinkedBlockingQueue<>();
    private volatile Status end = Status.OK;

    @Override
    public void onMessage(R response) {
      responses.add(Optional.of(response));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end = status;
      responses.add(Optional.empty());
    }

    /** Returns the next response; empty at the end of a call that has succeeded. */
    Optional<R> take() throws InterruptedException {
      Optional<R> next = responses.take();
      if (next.isEmpty() && !end.isOk()) {
        throw end.asRuntimeException();
      }
      return next;
    }
  }
}
