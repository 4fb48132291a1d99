package io.metastore.transport.grpc;

import io.metastore.core.tls.TlsConnection;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.raft.transport.IncomingConnection;
import io.metastore.raft.transport.IncomingConnections;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.Misfits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalNettyServerCredentials;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFutureListener;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNames;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Start of each connection to the peer port, before gRPC gets it: the limit of connections, TLS,
 * and a reason for an other end with another protocol. Only this file uses gRPC's {@code Internal…}
 * classes. Thread-safe.
 */
final class GrpcNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
  private static final Attributes.Key<IncomingConnection> CONNECTION =
      Attributes.Key.create("metastore-connection");

  /** First byte of every TLS connection: the type of a record with a handshake. */
  private static final int TLS_HANDSHAKE = 22;

  /** An empty SETTINGS frame, from which a refused member learns this one's transport. */
  private static final byte[] HTTP_2_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

  /** A fatal alert, "unexpected message", from which a refused member learns of TLS. */
  private static final byte[] TLS_ALERT = {21, 3, 3, 0, 2, 2, 10};

  private final @Nullable TlsCredentials tls;
  private final IncomingConnections callers;
  private final Executor handshakes;

  private GrpcNegotiator(
      @Nullable TlsCredentials tls, IncomingConnections callers, Executor handshakes) {
    this.tls = tls;
    this.callers = callers;
    this.handshakes = handshakes;
  }

  /**
   * Returns what gRPC calls credentials.
   *
   * @param handshakes checks certificates, which may look up names
   */
  static ServerCredentials credentials(
      LocalPeer own, IncomingConnections callers, Executor handshakes) {
    return InternalNettyServerCredentials.create(
        new GrpcNegotiator(
            own.tls().map(tls -> tls.credentials()).orElse(null), callers, handshakes));
  }

  /** Returns the connection on which a call has come. */
  static IncomingConnection connection(ServerCall<?, ?> call) {
    return Objects.requireNonNull(call.getAttributes().get(CONNECTION));
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of(tls == null ? "http" : "https");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new Opening(grpc);
  }

  @Override
  public void close() {}

  /** Connection that is closed at once, where HTTP/2 and TLS would first say goodbye. */
  private record OpenChannel(Channel channel) implements TlsConnection {
    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public void end() {
      ChannelHandlerContext first = channel.pipeline().firstContext();
      if (first != null && channel.isOpen()) {
        var _ = first.close();
      }
    }
  }

  /** Handler of a new connection. It replaces itself with gRPC's. For one event loop. */
  private final class Opening extends ByteToMessageDecoder {
    private final GrpcHttp2ConnectionHandler grpc;
    // Null if the connection was not admitted, or has been refused.
    private @Nullable IncomingConnection caller;
    // Null until the first bytes, and without TLS.
    private @Nullable SSLEngine engine;

    Opening(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      Channel channel = ctx.channel();
      callers
          .admit(channel.localAddress(), channel.remoteAddress(), new OpenChannel(channel)::end)
          .ifPresent(admitted -> watch(channel, admitted));
    }

    private void watch(Channel channel, IncomingConnection admitted) {
      caller = admitted;
      Runnable endStranger =
          () -> {
            if (!admitted.isGreeted()) {
              admitted.close();
            }
          };
      Future<?> deadline =
          channel
              .eventLoop()
              .schedule(
                  endStranger, IncomingConnection.GREETING_MAX.toNanos(), TimeUnit.NANOSECONDS);
      var _ =
          channel
              .closeFuture()
              .addListener(
                  closed -> {
                    deadline.cancel(false);
                    admitted.close();
                  });
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      IncomingConnection admitted = caller;
      if (admitted == null) {
        in.skipBytes(in.readableBytes());
      } else if (tls != null && engine == null) {
        if (in.getByte(in.readerIndex()) == TLS_HANDSHAKE) {
          secure(ctx, tls, in.readRetainedSlice(in.readableBytes()));
        } else {
          refuse(ctx, Misfits.noTls(), TLS_ALERT);
        }
      } else if (in.readableBytes() >= Integer.BYTES) {
        int first = in.getInt(in.readerIndex());
        if (first == Misfits.HTTP_2_CLIENT) {
          useGrpc(ctx, admitted);
        } else {
          refuse(ctx, Misfits.of(first, GrpcTransportProvider.NAME), HTTP_2_SETTINGS);
        }
      }
    }

    /** Puts TLS in front of this handler, and gives it the bytes that were read. */
    private void secure(ChannelHandlerContext ctx, TlsCredentials credentials, ByteBuf read) {
      InetSocketAddress remote = (InetSocketAddress) ctx.channel().remoteAddress();
      // With the address, for which the other member's certificate must be valid.
      SSLEngine secured =
          credentials
              .context()
              .createSSLEngine(remote.getAddress().getHostAddress(), remote.getPort());
      secured.setUseClientMode(false);
      SSLParameters parameters = credentials.serverParameters();
      parameters.setApplicationProtocols(new String[] {ApplicationProtocolNames.HTTP_2});
      secured.setSSLParameters(parameters);
      engine = secured;
      ctx.pipeline().addFirst(new SslHandler(secured, handshakes));
      ctx.pipeline().fireChannelRead(read);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (!(event instanceof SslHandshakeCompletionEvent handshake)
          || tls == null
          || engine == null) {
        return; // gRPC's own event is replaced by that of useGrpc
      }
      if (!handshake.isSuccess()) {
        if (caller != null && handshake.cause() instanceof IOException reason) {
          caller.refused(reason);
        }
        caller = null;
      } else if (ApplicationProtocolNames.HTTP_2.equals(engine.getApplicationProtocol())) {
        try {
          InetSocketAddress remote = (InetSocketAddress) ctx.channel().remoteAddress();
          tls.checkClient(engine.getSession(), remote.getAddress());
          tls.endWhenRevoked(engine.getSession(), new OpenChannel(ctx.channel()));
        } catch (SSLException e) {
          refuse(ctx, e, new byte[0]);
        }
      } else {
        // With TLS, the built-in transport waits for this end to speak first.
        refuse(ctx, Misfits.builtIn(GrpcTransportProvider.NAME), HTTP_2_SETTINGS);
      }
    }

    private void refuse(ChannelHandlerContext ctx, IOException reason, byte[] answer) {
      if (caller != null) {
        caller.refused(reason);
      }
      caller = null;
      var _ =
          ctx.writeAndFlush(Unpooled.copiedBuffer(answer)).addListener(ChannelFutureListener.CLOSE);
    }

    private void useGrpc(ChannelHandlerContext ctx, IncomingConnection admitted) {
      Attributes attributes =
          Attributes.newBuilder()
              .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
              .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress())
              .set(CONNECTION, admitted)
              .build();
      ctx.pipeline()
          .addAfter(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
      ctx.fireUserEventTriggered(
          InternalProtocolNegotiationEvent.withAttributes(
              InternalProtocolNegotiationEvent.getDefault(), attributes));
      ctx.pipeline().remove(this); // passes the bytes that were read to the next handler
    }

    /** Closes a connection whose TLS has failed. The reason is already in the log. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      var _ = ctx.close();
    }
  }
}
