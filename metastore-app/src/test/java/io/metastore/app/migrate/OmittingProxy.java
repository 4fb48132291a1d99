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
import io.grpc.netty.NettyServerBuilder;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.Event;
import io.metastore.core.message.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** Proxy of a server whose watches show no deletions. */
final class OmittingProxy implements AutoCloseable {
  private final Channel target;
  private final Runnable omitted;
  private final Server server;

  /**
   * Starts a proxy.
   *
   * @param omitted called for each response from which something was left out
   */
  OmittingProxy(Channel target, Runnable omitted) throws IOException {
    this.target = target;
    this.omitted = omitted;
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
    in.sendHeaders(new Metadata());
    out.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R response) {
            in.sendMessage(withoutDeletions(response));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            in.close(status, new Metadata());
          }
        },
        new Metadata());
    out.request(Integer.MAX_VALUE);
    in.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Q request) {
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
  private <R> R withoutDeletions(R response) {
    if (!(response instanceof WatchResponse watched)) {
      return response;
    }
    List<Event> puts =
        watched.getEventsList().stream()
            .filter(event -> event.getType() == Event.EventType.PUT)
            .toList();
    if (puts.size() < watched.getEventsCount()) {
      omitted.run();
    }
    return (R) watched.toBuilder().clearEvents().addAllEvents(puts).build();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
