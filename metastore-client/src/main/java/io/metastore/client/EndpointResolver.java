package io.metastore.client;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.metastore.api.net.HostPort;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Resolver of a cluster's endpoints, which gRPC gets as {@code metastore:///host:port,host:port}.
 * It returns them in random order, so that clients spread over the members.
 */
final class EndpointResolver extends NameResolver {
  private static final String SCHEME = "metastore";

  private final List<String> endpoints;
  private Listener2 listener = new NoListener();

  private EndpointResolver(List<String> endpoints) {
    this.endpoints = endpoints;
  }

  /** Provider of the resolver, which gRPC finds by the service loader. */
  public static final class Provider extends NameResolverProvider {
    private static final int PRIORITY = 5;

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
      return new EndpointResolver(Arrays.asList(target.getPath().substring(1).split(",")));
    }
  }

  /** Returns the target of a channel to these endpoints. */
  static String target(List<URI> endpoints) {
    return SCHEME
        + ":///"
        + endpoints.stream()
            .map(endpoint -> HostPort.of(endpoint).toString())
            .collect(Collectors.joining(","));
  }

  @Override
  public String getServiceAuthority() {
    return endpoints.getFirst();
  }

  @Override
  public void start(Listener2 start) {
    listener = start;
    refresh();
  }

  @Override
  public void refresh() {
    List<EquivalentAddressGroup> groups = new ArrayList<>();
    for (String endpoint : endpoints) {
      int colon = endpoint.lastIndexOf(':');
      InetSocketAddress address =
          new InetSocketAddress(
              endpoint.substring(0, colon).replaceAll("[\\[\\]]", ""),
              Integer.parseInt(endpoint.substring(colon + 1)));
      if (!address.isUnresolved()) {
        // With TLS, each member's certificate is for its own name, not for the first endpoint's.
        groups.add(
            new EquivalentAddressGroup(
                address,
                Attributes.newBuilder()
                    .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, endpoint)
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
