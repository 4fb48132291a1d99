package io.metastore.bench.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Connection to a server, shared by all requests and streams in flight on it. After a loss, each
 * request starts an attempt to connect again. Thread-safe.
 */
public final class Connection implements Requester {
  private static final Map<EtcdMethod, MethodDescriptor<byte[], byte[]>> METHODS =
      Arrays.stream(EtcdMethod.values()).collect(Collectors.toMap(m -> m, EtcdMethod::describe));

  private final Supplier<ManagedChannel> channels;
  private final Supplier<Metadata> headers;
  private final EventLoop loop;
  private final ManagedChannel channel;

  /** Client's side of a stream. Thread-safe. */
  public interface Stream {
    /** Sends encoded messages, in order. Has no effect after the end of the stream. */
    void send(List<byte[]> messages);
  }

  /** Receiver of the server's messages on a stream, called by one thread at a time. */
  public interface Receiver {
    /** Receives an encoded message, which it may keep. */
    void onMessage(byte[] message);

    /** Receives the end of the stream, once. */
    void onError(String text);
  }

  /** Receiver of an answer that is not copied to the heap. Its {@code onMessage} gets no bytes. */
  public interface LargeReply extends Reply {
    /** Learns that more bytes of the answer have arrived. */
    void onProgress();

    /** Reads the complete answer, before the call ends. */
    void read(InputStream answer);
  }

  /** Creates a connection with a channel that runs on an event loop, and headers for each call. */
  Connection(Supplier<ManagedChannel> channels, Supplier<Metadata> headers, EventLoop loop) {
    this.channels = channels;
    this.headers = headers;
    this.loop = loop;
    this.channel = channels.get();
  }

  /** Connects, and completes a future when the server has sent its settings. */
  void connect(CompletableFuture<Void> ready) {
    ConnectivityState state = channel.getState(true);
    switch (state) {
      case READY -> ready.complete(null);
      case IDLE, CONNECTING -> channel.notifyWhenStateChanged(state, () -> connect(ready));
      // A channel tells the reason only to a call. An empty get changes nothing if it arrives.
      case TRANSIENT_FAILURE, SHUTDOWN -> {
        var _ =
            ask(EtcdMethod.RANGE, new byte[0])
                .whenComplete(
                    (answer, failure) ->
                        ready.completeExceptionally(
                            failure == null ? new IOException("connection lost") : failure));
      }
    }
  }

  @Override
  public void send(EtcdMethod method, byte[] message, Reply reply) {
    send(
        channel.newCall(Objects.requireNonNull(METHODS.get(method)), CallOptions.DEFAULT),
        message,
        reply);
  }

  /** Sends one request whose answer may be large, and returns at once. */
  public void fetch(EtcdMethod method, byte[] message, LargeReply reply) {
    EncodedMessages reader =
        new EncodedMessages() {
          @Override
          public byte[] parse(InputStream in) {
            reply.read(in);
            return new byte[0];
          }
        };
    CallOptions traced = CallOptions.DEFAULT.withStreamTracerFactory(progressOf(reply));
    send(
        channel.newCall(method.describe().toBuilder(reader, reader).build(), traced),
        message,
        reply);
  }

  private static ClientStreamTracer.Factory progressOf(LargeReply reply) {
    return new ClientStreamTracer.Factory() {
      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void inboundWireSize(long bytes) {
            reply.onProgress();
          }
        };
      }
    };
  }

  private void send(ClientCall<byte[], byte[]> call, byte[] message, Reply reply) {
    call.start(
        new ClientCall.Listener<>() {
          private byte @Nullable [] answer;

          @Override
          public void onMessage(byte[] received) {
            answer = received;
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (!status.isOk()) {
              reply.onError(failure(status));
            } else if (answer == null) {
              reply.onError("INTERNAL: the server reported success, but sent no response");
            } else {
              reply.onMessage(answer);
            }
          }
        },
        headers.get());
    call.request(1);
    call.sendMessage(message);
    call.halfClose();
  }

  /**
   * Starts a call with a stream of messages in each direction. The end of the stream, by the server
   * or with the connection, is an error for the receiver.
   */
  public Stream open(EtcdMethod method, Receiver receiver) {
    ClientCall<byte[], byte[]> call = channel.newCall(method.describe(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(byte[] message) {
            receiver.onMessage(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            receiver.onError(status.isOk() ? "stream ended by the server" : failure(status));
          }
        },
        headers.get());
    call.request(Integer.MAX_VALUE);
    // A call is not thread-safe, so only the event loop sends.
    return messages -> loop.execute(() -> messages.forEach(call::sendMessage));
  }

  /** Returns the text by which a failure is counted. */
  private String failure(Status status) {
    // gRPC's pause before it connects again would count as an outage of the server.
    channel.resetConnectBackoff();
    Throwable cause = status.getCause();
    String text =
        cause == null || cause.getMessage() == null ? status.getDescription() : cause.getMessage();
    return status.getCode() + (text == null ? "" : ": " + text.lines().findFirst().orElse(""));
  }

  /**
   * Returns a requester that gives each request to the next connection that is established. A lost
   * connection is made again after gRPC's usual pauses.
   */
  public static Requester inTurnsOfEstablished(List<Connection> connections) {
    AtomicLong turn = new AtomicLong();
    return (method, message, reply) -> {
      List<Connection> established =
          connections.stream()
              .filter(each -> each.channel.getState(true) == ConnectivityState.READY)
              .toList();
      List<Connection> usable = established.isEmpty() ? connections : established;
      usable.get(Math.floorMod(turn.getAndIncrement(), usable.size())).send(method, message, reply);
    };
  }

  /** Returns a requester that opens another connection to the same server for each request. */
  public Requester reconnecting() {
    return (method, message, reply) -> {
      Connection once = new Connection(channels, headers, loop);
      once.send(method, message, reply);
      // The channel ends after its only call.
      once.channel.shutdown();
    };
  }

  /** Begins to close the connection; requests and streams in flight fail. */
  void close() {
    channel.shutdownNow();
  }

  void awaitClosed(long nanos) throws InterruptedException {
    channel.awaitTermination(nanos, TimeUnit.NANOSECONDS);
  }
}
