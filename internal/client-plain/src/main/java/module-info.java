/**
 * The API of {@code io.metastore.api} over a network. The Netty modules are named one by one
 * because gRPC is an automatic module, which requires no others.
 */
// The qualified exports name modules that are built after this one.
@SuppressWarnings("module")
module io.metastore.client.plain {
  requires io.metastore.protocol;
  requires com.google.common;
  requires io.grpc;
  requires io.grpc.netty;
  requires io.grpc.protobuf;
  requires io.grpc.stub;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires org.slf4j;
  requires static org.jspecify;

  exports io.metastore.client to
      io.metastore.app,
      io.metastore.tools;

  provides io.grpc.NameResolverProvider with
      io.metastore.client.EndpointResolver.Provider;
  provides io.metastore.api.provider.RemoteProvider with
      io.metastore.client.GrpcProvider;
}
