package io.metastore.client;

import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteProvider;
import io.metastore.api.RemoteSetup;
import io.metastore.protocol.NettyEvents;
import io.metastore.protocol.typed.TypedMetastore;

/** Provider of stores on remote servers, over gRPC. */
public final class GrpcProvider implements RemoteProvider {
  static {
    NettyEvents.turnOff();
  }

  /** Creates the provider; {@link java.util.ServiceLoader} calls this. */
  public GrpcProvider() {}

  @Override
  public Metastore connect(ConnectOptions options) {
    return connectWith(RemoteSetup.of(options));
  }

  @Override
  public Metastore connectWith(RemoteSetup setup) {
    return over(new GrpcPort(setup), setup);
  }

  static Metastore over(GrpcPort port, RemoteSetup setup) {
    return new TypedMetastore(
        port, setup.options().requestTimeout(), port::endpoints, port.failure(), port::close);
  }
}
