package io.metastore.client;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Resolver;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Resolver of a cluster's endpoints, which gRPC gets as {@code metastore:///} and their URLs,
 * encoded. It returns them in random order, so that clients spread over the members.
 */
final class EndpointResolver extends NameResolver {
  private static final String SCHEME = "metastore";

  private final List<HostPort> endpoints;
  private Listener2 listener = new NoListener();

  private EndpointResolver(List<HostPort> endpoints) {
    this.endpoints = endpoints;
  }

  /** Provider of the resolver, which gRPC finds by the service loader. */
  public static final class Provider extends NameResolverProvider {
    /**
     * Below that of gRPC's DNS resolver, which stays the default of the program's other channels.
     */
    private static final int PRIORITY = 4;

    /** Creates the provider; {@link java.util.ServiceLoader} calls this. */
    public Provider() {}

    @Override
    protected boolean isAvailable() {
      return true;
    }

    @Override
    protected int priority() {
      return PRIORITY;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
      return new EndpointResolver(
          Arrays.stream(target.getPath().substring(1).split(","))
              .map(url -> HostPort.of(URI.create(url)))
              .toList());
    }
  }

  /** Returns the target of a channel to these endpoints. */
  static String target(List<URI> endpoints) {
    // Encoded, because a path cannot have the brackets of an IPv6 address.
    String urls = endpoints.stream().map(URI::toString).collect(Collectors.joining(","));
    return SCHEME + ":///" + URLEncoder.encode(urls, StandardCharsets.UTF_8);
  }

  @Override
  public String getServiceAuthority() {
    return endpoints.getFirst().toString();
  }

  @Override
  public void start(Listener2 start) {
    listener = start;
    refresh();
  }

  @Override
  public void refresh() {
    List<EquivalentAddressGroup> groups = new ArrayList<>();
    for (HostPort endpoint : endpoints) {
      List<SocketAddress> addresses =
          endpoint.addresses(Resolver.SYSTEM).stream()
              .<SocketAddress>map(ip -> new InetSocketAddress(ip, endpoint.port()))
              .toList();
      if (!addresses.isEmpty()) {
        // With TLS, each member's certificate is for its own name, not for the first endpoint's.
        groups.add(
            new EquivalentAddressGroup(
                addresses,
                Attributes.newBuilder()
                    .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, endpoint.toString())
                    .build()));
      }
    }
    Collections.shuffle(groups);
    listener.onResult2(
        ResolutionResult.newBuilder()
            .setAddressesOrError(
                groups.isEmpty()
                    ? StatusOr.fromStatus(
                        Status.UNAVAILABLE.withDescription("no address for " + endpoints))
                    : StatusOr.fromValue(groups))
            .build());
  }

  @Override
  public void shutdown() {
    // No resources to release.
  }

  /** Listener before the start, which ignores all results. */
  private static final class NoListener extends Listener2 {
    @Override
    public void onResult(ResolutionResult result) {}

    @Override
    public void onError(Status error) {}
  }
}
