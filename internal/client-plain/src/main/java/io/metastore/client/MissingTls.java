package io.metastore.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Explanation for the calls of a channel without TLS whose server needs TLS. Thread-safe.
 *
 * <p>Our servers say so in a GOAWAY frame. gRPC would hide that, and connect again without a pause
 * until the call's deadline. etcd closes the connection without a word.
 *
 * @param loop event loop of the channel
 */
record MissingTls(Executor loop) implements ClientInterceptor {
  /** Reason of a call that the server has not read. */
  static final String REFUSAL = "the server needs TLS; use https://";

  private static final String SUSPICION =
      "the server closes each connection at once; if it has TLS, use https://";

  private static final Pattern CLOSED =
      Pattern.compile("Network closed for unknown reason|Connection reset");

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    Streams streams = new Streams();
    ClientCall<Q, R> call = next.newCall(method, options.withStreamTracerFactory(streams));
    streams.call = call;
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(streams.explain(status), trailers);
              }
            },
            headers);
      }
    };
  }

  /** Observer of the streams that gRPC opens for one call. Different threads write its fields. */
  private final class Streams extends ClientStreamTracer.Factory {
    private volatile @Nullable ClientCall<?, ?> call;
    private volatile boolean connected;
    // True if the server has refused the newest stream.
    private volatile boolean refused;

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sent) {
          connected = true;
          refused = false;
        }

        @Override
        public void streamClosed(Status status) {
          ClientCall<?, ?> own = call;
          if (own != null
              && String.valueOf(status.getDescription()).contains("INADEQUATE_SECURITY")) {
            refused = true;
            loop.execute(() -> own.cancel(REFUSAL, null));
          }
        }
      };
    }

    Status explain(Status status) {
      if (refused && !status.isOk()) {
        return Status.UNAVAILABLE.withDescription(REFUSAL);
      }
      return !connected && CLOSED.matcher(status.getDescription() + " " + status.getCause()).find()
          ? status.getCode().toStatus().withDescription(SUSPICION)
          : status;
    }
  }
}
