package io.metastore.app.differential;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.app.gateway.JsonWriter;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.util.concurrent.Promise;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Call of a {@link GatewayChannel}, on a connection of its own. */
final class GatewayCall extends ClientCall<Message, Message> {
  private static final int RESPONSE_BYTES_MAX = 256 << 20;
  private static final long RETRY_MILLIS = 20;
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final GatewayChannel gateway;
  private final MethodDescriptor<Message, Message> method;
  private final Executor executor;
  private final boolean stream;
  private final HttpHeaders headers = new DefaultHttpHeaders();
  // The connection, when it takes requests.
  private final Promise<Channel> open;
  private final AtomicBoolean ended = new AtomicBoolean();

  @SuppressWarnings("NullAway.Init") // gRPC starts each call before it uses it
  private volatile Listener<Message> listener;

  GatewayCall(
      GatewayChannel gateway, MethodDescriptor<Message, Message> method, CallOptions options) {
    this.gateway = gateway;
    this.method = method;
    Executor chosen = options.getExecutor();
    this.executor = chosen == null ? Runnable::run : chosen;
    this.stream = !method.getType().clientSendsOneMessage();
    this.open = gateway.loop().next().newPromise();
  }

  @Override
  public void start(Listener<Message> responses, Metadata metadata) {
    listener = responses;
    headers.set(HttpHeaderNames.HOST, gateway.authority());
    String token = metadata.get(TOKEN);
    if (token != null) {
      headers.set(HttpHeaderNames.AUTHORIZATION, token);
    }
    connect();
  }

  /** Connects, and tries again if the server does not listen yet. */
  private void connect() {
    new Bootstrap()
        .group(gateway.loop())
        .channel(NioSocketChannel.class)
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel connection) {
                ChannelPipeline pipeline = connection.pipeline();
                pipeline.addLast(new HttpClientCodec());
                pipeline.addLast(new HttpObjectAggregator(RESPONSE_BYTES_MAX));
                if (stream) {
                  pipeline.addLast(webSocket(), new WebSocketFrameAggregator(RESPONSE_BYTES_MAX));
                }
                // Before the connection exists: the listener below may miss the handshake's end.
                pipeline.addLast(new Responses());
              }
            })
        .connect("127.0.0.1", gateway.port())
        .addListener(
            (ChannelFuture connected) -> {
              if (connected.isSuccess()) {
                if (!stream) {
                  opened(connected.channel());
                }
              } else if (!ended.get()) {
                var _ = gateway.loop().schedule(this::connect, RETRY_MILLIS, TimeUnit.MILLISECONDS);
              }
            });
  }

  private WebSocketClientProtocolHandler webSocket() {
    return new WebSocketClientProtocolHandler(
        WebSocketClientProtocolConfig.newBuilder()
            .handshakeTimeoutMillis(60_000)
            .webSocketUri("ws://" + gateway.authority() + GatewayChannel.path(method))
            .customHeaders(headers)
            .maxFramePayloadLength(RESPONSE_BYTES_MAX)
            .build());
  }

  private void opened(Channel connection) {
    if (!open.trySuccess(connection)) {
      var _ = connection.close(); // the call was cancelled meanwhile
    }
  }

  @Override
  public void sendMessage(Message request) {
    byte[] json = JsonWriter.message(request);
    open.addListener(
        opened -> {
          if (opened.isSuccess()) {
            var _ = open.getNow().writeAndFlush(stream ? frame(json) : post(json));
          }
        });
  }

  private static TextWebSocketFrame frame(byte[] json) {
    return new TextWebSocketFrame(Unpooled.wrappedBuffer(json));
  }

  private DefaultFullHttpRequest post(byte[] json) {
    DefaultFullHttpRequest post =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.POST,
            GatewayChannel.path(method),
            Unpooled.wrappedBuffer(json));
    post.headers().set(headers).set(HttpHeaderNames.CONTENT_LENGTH, json.length);
    return post;
  }

  /** Responses of the connection. */
  private final class Responses extends SimpleChannelInboundHandler<Object> {
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Object response) {
      if (response instanceof TextWebSocketFrame frame) {
        receive(() -> GatewayChannel.message(method, frame.text()));
      } else if (response instanceof FullHttpResponse full) {
        String text = full.content().toString(StandardCharsets.UTF_8);
        int status = full.status().code();
        if (status == 200) {
          receive(() -> GatewayChannel.message(method, text));
          end(Status.OK);
        } else {
          receive(
              () -> {
                end(gateway.refusal(status, text));
                return null;
              });
        }
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
        opened(ctx.channel());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      end(Status.UNAVAILABLE.withDescription("the server has closed the connection"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
      end(Status.UNKNOWN.withDescription(failure.toString()).withCause(failure));
    }
  }

  /** Passes a response on. One with other JSON than ours ends the call. */
  private void receive(Supplier<@Nullable Message> response) {
    try {
      Message message = response.get();
      if (message != null) {
        executor.execute(() -> listener.onMessage(message));
      }
    } catch (AssertionError e) {
      end(Status.INTERNAL.withDescription(e.getMessage()).withCause(e));
    }
  }

  private void end(Status status) {
    if (ended.compareAndSet(false, true)) {
      open.tryFailure(status.asException());
      if (open.isSuccess()) {
        var _ = open.getNow().close();
      }
      executor.execute(() -> listener.onClose(status, new Metadata()));
    }
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    end(Status.CANCELLED.withDescription(message).withCause(cause));
  }

  @Override
  public void request(int messages) {
    // Responses are passed on as they come.
  }

  @Override
  public void halfClose() {
    // A request over HTTP is complete when it is sent.
  }
}
