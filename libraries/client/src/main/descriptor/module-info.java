/** The API of {@code io.metastore.api} over a network. The module exports nothing. */
module io.metastore.client {
  requires io.metastore.api;
  requires java.logging;
  requires java.naming;
  requires jdk.unsupported;
  requires org.slf4j;
  requires static java.management;
  requires static jdk.jfr;

  uses io.metastore.client.shaded.io.grpc.LoadBalancerProvider;
  uses io.metastore.client.shaded.io.grpc.ManagedChannelProvider;
  uses io.metastore.client.shaded.io.grpc.NameResolverProvider;

  provides io.metastore.api.provider.RemoteProvider with
      io.metastore.client.shaded.client.GrpcProvider;
  provides io.metastore.client.shaded.io.grpc.LoadBalancerProvider with
      io.metastore.client.shaded.io.grpc.internal.PickFirstLoadBalancerProvider;
  provides io.metastore.client.shaded.io.grpc.NameResolverProvider with
      io.metastore.client.shaded.client.EndpointResolver$Provider;
}
