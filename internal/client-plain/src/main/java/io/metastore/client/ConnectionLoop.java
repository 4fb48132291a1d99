package io.metastore.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.TaskErrors;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Event loop of a connection, which notes the first {@link Error} of its work. Netty and gRPC would
 * hide that error, or end the loop and leave its sockets open. Thread-safe.
 */
final class ConnectionLoop extends SingleThreadIoEventLoop implements ClientInterceptor {
  private final Runnable runPolled = this::runPolled;
  // Belongs to the loop's thread.
  private @Nullable Runnable polled;
  private volatile @Nullable Error error;

  ConnectionLoop() {
    super(null, new DefaultThreadFactory("metastore-client", true), NioIoHandler.newFactory());
  }

  /** Returns the error after which the connection may have lost any task; null without one. */
  @Nullable Error error() {
    return error;
  }

  void note(Error failure) {
    if (error == null) {
      error = failure;
    }
  }

  void runNoting(Runnable task) {
    try {
      task.run();
    } catch (Error e) {
      note(e);
      throw e;
    }
  }

  @Override
  protected void run() {
    Callbacks.ownThread(() -> false);
    TaskErrors.restarting(() -> runNoting(super::run)).run();
  }

  @Override
  protected @Nullable Runnable pollTask() {
    polled = super.pollTask();
    return polled == null ? null : runPolled;
  }

  private void runPolled() {
    runNoting(Objects.requireNonNull(polled));
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(ClientCall.Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                if (status.getCause() instanceof Error cause) {
                  note(cause);
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
