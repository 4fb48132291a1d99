/** A member, its client port and the client. The module exports nothing. */
module io.metastore.embedded {
  requires transitive io.metastore.api;
  requires java.logging;
  requires java.management;
  requires java.naming;
  requires jdk.management;
  requires jdk.net;
  requires jdk.unsupported;
  requires org.slf4j;
  requires static jdk.jfr;

  uses io.metastore.api.destination.BackupTargetProvider;
  uses io.metastore.api.storage.StorageEngineProvider;
  uses io.metastore.embedded.shaded.io.grpc.LoadBalancerProvider;
  uses io.metastore.embedded.shaded.io.grpc.ManagedChannelProvider;
  uses io.metastore.embedded.shaded.io.grpc.NameResolverProvider;
  uses io.metastore.embedded.shaded.org.apache.ratis.metrics.MetricRegistries;
  uses io.metastore.embedded.shaded.org.apache.ratis.trace.TraceProvider;
  uses io.metastore.embedded.shaded.raft.embedded.FrontEndProvider;
  uses io.metastore.embedded.shaded.raft.transport.PeerTransportProvider;

  provides io.metastore.api.provider.EmbeddedProvider with
      io.metastore.embedded.shaded.raft.embedded.NodeProvider;
  provides io.metastore.api.hooks.HookedMemberProvider with
      io.metastore.embedded.HookedNodeProvider;
  provides io.metastore.api.provider.RemoteProvider with
      io.metastore.embedded.shaded.client.GrpcProvider;
  provides io.metastore.embedded.shaded.io.grpc.LoadBalancerProvider with
      io.metastore.embedded.shaded.io.grpc.internal.PickFirstLoadBalancerProvider;
  provides io.metastore.embedded.shaded.io.grpc.NameResolverProvider with
      io.metastore.embedded.shaded.client.EndpointResolver$Provider;
  provides io.metastore.embedded.shaded.org.apache.ratis.metrics.MetricRegistries with
      io.metastore.embedded.shaded.raft.ratis.RatisMetrics;
  provides io.metastore.embedded.shaded.raft.embedded.FrontEndProvider with
      io.metastore.embedded.shaded.app.server.EmbeddedFrontEnd;
}
