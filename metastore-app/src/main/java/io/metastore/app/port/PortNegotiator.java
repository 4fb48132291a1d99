package io.metastore.app.port;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.SecurityLevel;
import io.grpc.ServerCredentials;
import io.grpc.internal.GrpcAttributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.InternalWriteBufferingAndExceptionHandlerUtils;
import io.metastore.app.auth.CertificateUser;
import io.metastore.app.http.HttpConnections;
import io.metastore.app.http.Outlet;
import io.metastore.protocol.logging.LogLine;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selection of the protocol of each connection by its first bytes. A connection that begins with
 * the preface of HTTP/2 gets gRPC's handler, which shares it with the requests of HTTP. Every other
 * one uses HTTP/1.1, which answers invalid data with status 400. Only this file uses the {@code
 * Internal…} classes of grpc-java.
 *
 * <p>With TLS, the same happens behind the handler that decrypts. ALPN only tells clients that can
 * speak both protocols which one to use.
 */
final class PortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
  /** Four bytes are enough, because no method of HTTP/1.1 begins with them. */
  private static final byte[] PREFACE = "PRI ".getBytes(StandardCharsets.US_ASCII);

  private static final Logger LOG = LoggerFactory.getLogger(PortNegotiator.class);
  private static final String NO_TLS =
      "HTTP/1.0 400 Bad Request\r\n\r\nThis port has no TLS; use http://\n";

  private static final AsciiString HTTP = AsciiString.of("http");
  private static final AsciiString HTTPS = AsciiString.of("https");

  private final HttpConnections http;
  private final boolean servesGrpc;
  private final ConnectionGate gate;
  private final GrpcConnections clients;
  private final @Nullable PortSecurity security;

  private PortNegotiator(
      HttpConnections http,
      boolean servesGrpc,
      ConnectionGate gate,
      GrpcConnections clients,
      @Nullable PortSecurity security) {
    this.http = http;
    this.servesGrpc = servesGrpc;
    this.gate = gate;
    this.clients = clients;
    this.security = security;
  }

  /**
   * Returns what grpc-java calls credentials.
   *
   * @param http serves the requests that are not gRPC calls
   * @param servesGrpc false if the address is for HTTP only
   * @param gate refuses gRPC connections at its limit
   * @param clients receives each connection at its first gRPC call
   * @param security TLS of the connections; null for none
   */
  static ServerCredentials credentials(
      HttpConnections http,
      boolean servesGrpc,
      ConnectionGate gate,
      GrpcConnections clients,
      @Nullable PortSecurity security) {
    return InternalNettyServerCredentials.create(
        new PortNegotiator(http, servesGrpc, gate, clients, security));
  }

  @Override
  public AsciiString scheme() {
    return security == null ? HTTP : HTTPS;
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new FirstBytes(grpc);
  }

  @Override
  public void close() {}

  /** Handler of the first bytes. It replaces itself with the handlers of the protocol. */
  private final class FirstBytes extends ByteToMessageDecoder {
    private final GrpcHttp2ConnectionHandler grpc;
    // True if the connection is a reserved one. The event loop owns it.
    private boolean reserved;

    FirstBytes(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      ctx.pipeline().addBefore(ctx.name(), null, ((ClientLoop) ctx.executor()).newWrites());
      if (security != null) {
        ctx.pipeline().addBefore(ctx.name(), null, new FirstRecord(security));
      }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      if (in.getByte(in.readerIndex()) == FirstRecord.HANDSHAKE) {
        refuseTls(ctx, in);
        return;
      }
      int seen = Math.min(in.readableBytes(), PREFACE.length);
      for (int i = 0; i < seen; i++) {
        if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
          useHttp1(ctx);
          return;
        }
      }
      if (seen < PREFACE.length) {
        return;
      }
      if (reserved || gate.isCrowded(ctx.channel())) {
        awaitRequest(ctx, in);
      } else {
        useHttp2(ctx);
      }
    }

    /** Begins HTTP/2 on a reserved connection when its first request is there. */
    private void awaitRequest(ChannelHandlerContext ctx, ByteBuf in) {
      if (!reserved) {
        reserved = true;
        gate.awaitRequest(ctx.channel());
      }
      if (!ReservedConnection.hasRequest(in)) {
        if (in.readableBytes() > ReservedConnection.OPENING_BYTES_MAX) {
          gate.dismiss(ctx.channel());
        }
      } else if (gate.stopWaiting(ctx.channel())) {
        grpc.decoder().frameListener(new ReservedConnection(grpc, gate));
        useHttp2(ctx);
      }
    }

    /** Closes a connection whose TLS has failed. The reason is already in the log. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      var _ = ctx.close();
    }

    private void useHttp2(ChannelHandlerContext ctx) {
      Attributes.Builder attributes = attributes(ctx);
      Runnable firstCall = clients.prepare(ctx.channel(), attributes);
      attributes.set(
          Outlet.KEY, http.configure(ctx.channel(), grpc, servesGrpc && !reserved, firstCall));
      ctx.channel().config().setAllocator(new SmallHeapBuffers(ctx.alloc()));
      ChannelPipeline pipeline = ctx.pipeline();
      pipeline.addAfter(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
      pipeline.addAfter(ctx.name(), null, new DataFrameCopier());
      if (security == null) {
        pipeline.addBefore(ctx.name(), null, new WriteCoalescer());
      }
      ctx.fireUserEventTriggered(
          InternalProtocolNegotiationEvent.withAttributes(
              InternalProtocolNegotiationEvent.getDefault(), attributes.build()));
      ResetsAfterResponse.install(grpc);
      pipeline.remove(this); // passes the bytes that were read to the next handler
    }

    private Attributes.Builder attributes(ChannelHandlerContext ctx) {
      ClientLoop loop = (ClientLoop) ctx.executor();
      Attributes.Builder attributes =
          Attributes.newBuilder()
              .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
              .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress())
              .set(Outlet.QUEUES, true)
              .set(ClientLoop.REPLIES, () -> loop.replies(grpc.connection().numActiveStreams()))
              .set(WriteQueueFlush.KEY, WriteQueueFlush.of(grpc))
              .set(GrpcAttributes.ATTR_SECURITY_LEVEL, SecurityLevel.NONE);
      if (security != null) {
        SSLSession session = ctx.pipeline().get(SslHandler.class).engine().getSession();
        attributes
            .set(GrpcAttributes.ATTR_SECURITY_LEVEL, SecurityLevel.PRIVACY_AND_INTEGRITY)
            .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
        security.user(session).ifPresent(user -> attributes.set(CertificateUser.KEY, user));
      }
      return attributes;
    }

    /** Closes a connection whose client expects TLS, which the address does not have. */
    private void refuseTls(ChannelHandlerContext ctx, ByteBuf in) {
      LogLine.warn(LOG)
          .addKeyValue("client", ctx.channel().remoteAddress())
          .addKeyValue("address", ctx.channel().localAddress())
          .log("client refused, it uses TLS on an address without TLS");
      in.skipBytes(in.readableBytes());
      // No alert of TLS: clients say themselves that this is not TLS.
      ctx.writeAndFlush(Unpooled.copiedBuffer(NO_TLS, StandardCharsets.US_ASCII))
          .addListener(ChannelFutureListener.CLOSE);
    }

    private void useHttp1(ChannelHandlerContext ctx) {
      grpc.notifyUnused();
      InternalWriteBufferingAndExceptionHandlerUtils.writeBufferingAndRemove(ctx.channel());
      http.configure(ctx.pipeline());
      ctx.pipeline().remove(this);
    }
  }
}
