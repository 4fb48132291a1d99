package io.metastore.app.migrate;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;

/** Proxy of a server that changes the responses of watches. */
final class WatchProxy implements AutoCloseable {
  private final Channel target;
  private final BiFunction<WatchCreateRequest, WatchResponse, WatchResponse> change;
  private final Server server;

  /**
   * Starts a proxy.
   *
   * @param change returns what the client gets, or throws the status that ends the stream
   */
  WatchProxy(Channel target, BiFunction<WatchCreateRequest, WatchResponse, WatchResponse> change)
      throws IOException {
    this.target = target;
    this.change = change;
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    for (ServiceDescriptor service :
        List.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor())) {
      ServerServiceDefinition.Builder methods = ServerServiceDefinition.builder(service);
      service.getMethods().forEach(method -> add(methods, method));
      builder.addService(methods.build());
    }
    server = builder.build().start();
  }

  int port() {
    return server.getPort();
  }

  private <Q, R> void add(ServerServiceDefinition.Builder methods, MethodDescriptor<Q, R> method) {
    methods.addMethod(method, (call, headers) -> forward(call));
  }

  private <Q, R> ServerCall.Listener<Q> forward(ServerCall<Q, R> in) {
    ClientCall<Q, R> out = target.newCall(in.getMethodDescriptor(), CallOptions.DEFAULT);
    AtomicReference<WatchCreateRequest> watch =
        new AtomicReference<>(WatchCreateRequest.getDefaultInstance());
    AtomicReference<Status> ended = new AtomicReference<>(Status.OK);
    in.sendHeaders(new Metadata());
    out.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R response) {
            try {
              if (ended.get().isOk()) {
                in.sendMessage(changed(watch.get(), response));
              }
            } catch (StatusRuntimeException e) {
              ended.set(e.getStatus());
              in.close(e.getStatus(), new Metadata());
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (ended.get().isOk()) {
              in.close(status, new Metadata());
            }
          }
        },
        new Metadata());
    out.request(Integer.MAX_VALUE);
    in.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
        if (request instanceof WatchRequest created) {
          watch.set(created.getCreateRequest());
        }
        out.sendMessage(request);
      }

      @Override
      public void onHalfClose() {
        out.halfClose();
      }

      @Override
      public void onCancel() {
        out.cancel("the client has left", null);
      }
    };
  }

  // The response is replaced by one of the same class.
  @SuppressWarnings("unchecked")
  private <R> R changed(WatchCreateRequest watch, R response) {
    return response instanceof WatchResponse watched ? (R) change.apply(watch, watched) : response;
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
