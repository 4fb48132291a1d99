package io.metastore.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Resolver;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Resolver of one host whose name gRPC's own resolver refuses; see {@link HostPort}. gRPC calls it
 * from one thread at a time.
 */
final class HostLookup extends NameResolver {
  private final HostPort server;
  private @Nullable Listener2 listener;

  private HostLookup(HostPort server) {
    this.server = server;
  }

  /** Returns a factory whose resolvers look up a server, whatever the target of the channel is. */
  static Factory of(HostPort server) {
    return new Factory() {
      @Override
      public NameResolver newNameResolver(URI target, Args args) {
        return new HostLookup(server);
      }

      @Override
      public String getDefaultScheme() {
        return "dns";
      }
    };
  }

  @Override
  public String getServiceAuthority() {
    return server.toString();
  }

  @Override
  public void start(Listener2 results) {
    listener = results;
    refresh();
  }

  @Override
  public void refresh() {
    List<EquivalentAddressGroup> found =
        server.addresses(Resolver.SYSTEM).stream()
            .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, server.port())))
            .toList();
    Status unknown = Status.UNAVAILABLE.withDescription("no address for " + server.host());
    Objects.requireNonNull(listener, "not started")
        .onResult2(
            ResolutionResult.newBuilder()
                .setAddressesOrError(
                    found.isEmpty() ? StatusOr.fromStatus(unknown) : StatusOr.fromValue(found))
                .build());
  }

  @Override
  public void shutdown() {
    // It holds nothing.
  }
}
