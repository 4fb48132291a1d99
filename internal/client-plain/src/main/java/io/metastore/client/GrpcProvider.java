package io.metastore.client;

import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.provider.RemoteProvider;
import io.metastore.protocol.NettyEvents;
import io.metastore.protocol.typed.TypedMetastore;

/** Provider of stores on remote servers, over gRPC. */
public final class GrpcProvider implements RemoteProvider<ConnectOptions, Metastore> {
  static {
    NettyEvents.turnOff();
  }

  /** Creates the provider; {@link java.util.ServiceLoader} calls this. */
  public GrpcProvider() {}

  @Override
  public Metastore connect(ConnectOptions options) {
    return over(new GrpcPort(options), options);
  }

  static Metastore over(GrpcPort port, ConnectOptions options) {
    return new TypedMetastore(
        port, options.requestTimeout(), port::endpoints, port.failure(), port::close);
  }
}
