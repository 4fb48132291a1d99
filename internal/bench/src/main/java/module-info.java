/**
 * The load generator, {@code metastore bench}. It uses etcd's messages and gRPC, and nothing of our
 * server, so it can load any server with etcd's API.
 */
// The export names a module that is built after this one.
@SuppressWarnings("module")
module io.metastore.bench {
  requires io.metastore.protocol;
  requires io.metastore.tools;
  requires HdrHistogram;
  requires info.picocli;
  requires io.grpc;
  requires io.grpc.netty;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires static org.jspecify;

  exports io.metastore.bench to
      io.metastore.app;

  opens io.metastore.bench to
      info.picocli;
}
