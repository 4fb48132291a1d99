package io.metastore.bench.http2;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Connection that is opened again after it was lost: the first request after the loss fails and
 * starts the attempt.
 *
 * <p>Only its event loop uses its state. {@link #send} may be called by any thread.
 */
final class Http2Connection implements Connection {
  private final ServerAddress endpoint;
  private final ConnectionPool.Servers servers;
  private final EventLoop loop;
  private final Bootstrap bootstrap;
  private @Nullable Http2Session session;
  private @Nullable Channel channel;
  private boolean connecting;
  private boolean closed;

  Http2Connection(ServerAddress endpoint, ConnectionPool.Servers servers, EventLoop loop) {
    this.endpoint = endpoint;
    this.servers = servers;
    this.loop = loop;
    this.bootstrap = new Bootstrap().group(loop).channel(NioSocketChannel.class);
  }

  /** Connects. The future completes when the server has sent its settings. */
  CompletableFuture<Http2Session> open() {
    CompletableFuture<Http2Session> ready = new CompletableFuture<>();
    loop.execute(() -> connect(ready));
    return ready;
  }

  private void connect(CompletableFuture<Http2Session> ready) {
    if (closed || connecting) {
      return;
    }
    connecting = true;
    CompletableFuture<Http2Session> settled = new CompletableFuture<>();
    var unused =
        settled.whenCompleteAsync(
            (made, failure) -> {
              connecting = false;
              session = made;
              // Completed last: a caller that waits for it sends at once and needs the session.
              if (failure == null) {
                ready.complete(made);
              } else {
                ready.completeExceptionally(failure);
              }
            },
            loop);
    bootstrap
        .clone()
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel made) {
                channel = made;
                if (endpoint.secure()) {
                  made.pipeline().addLast(new SslHandler(engine()));
                }
                made.pipeline().addLast(new Http2Session(endpoint, settled));
              }
            })
        .connect(endpoint.host(), endpoint.port())
        .addListener(
            (ChannelFutureListener)
                future -> {
                  if (!future.isSuccess()) {
                    settled.completeExceptionally(future.cause());
                  }
                });
  }

  private SSLEngine engine() {
    // Without a port the JDK resumes no session, and neither does etcd's Go client.
    return servers.tls().orElseThrow().engine(endpoint.host(), -1, "h2");
  }

  @Override
  public Requester reconnecting() {
    return (method, message, reply) -> {
      Http2Connection once = new Http2Connection(endpoint, servers, loop);
      Reply closing =
          new Reply() {
            @Override
            public void onMessage(byte[] answer) {
              once.close();
              reply.onMessage(answer);
            }

            @Override
            public void onError(String text) {
              once.close();
              reply.onError(text);
            }
          };
      var unused =
          once.open()
              .whenComplete(
                  (made, failure) -> {
                    if (failure == null) {
                      once.send(method, message, closing);
                    } else {
                      closing.onError("UNAVAILABLE: not connected to " + endpoint);
                    }
                  });
    };
  }

  @Override
  public void send(EtcdMethod method, byte[] message, Reply reply) {
    onLoop(() -> add(new UnaryCall(method, message, reply)));
  }

  @Override
  public void fetch(EtcdMethod method, byte[] message, LargeReply reply) {
    onLoop(() -> add(new LargeReplyCall(method, message, reply)));
  }

  @Override
  public Stream open(EtcdMethod method, Receiver receiver) {
    StreamingCall call = new StreamingCall(method, receiver);
    // Looked up again for each message: a new session does not know the call.
    onLoop(() -> add(call));
    return messages ->
        onLoop(
            () -> {
              if (session != null) {
                session.send(call, messages);
              }
            });
  }

  private void add(Http2Stream stream) {
    Http2Session current = session;
    if (current == null || current.isClosed()) {
      connect(new CompletableFuture<>());
      stream.failed("UNAVAILABLE: not connected to " + endpoint);
    } else {
      current.add(stream);
    }
  }

  private void onLoop(Runnable action) {
    if (loop.inEventLoop()) {
      action.run();
    } else {
      loop.execute(action);
    }
  }

  @Override
  public void close() {
    loop.execute(
        () -> {
          closed = true;
          if (channel != null) {
            var unused = channel.close();
          }
        });
  }
}
