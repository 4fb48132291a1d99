package io.metastore.transport.grpc;

import io.metastore.core.tls.TlsConnection;
import io.metastore.raft.transport.Frame;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerChannel;
import io.metastore.raft.transport.PeerTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.grpc.server.ServerProtocol;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;

/**
 * Connection to another member by Ratis' gRPC client. It ends with its {@link Exchange}, so that no
 * answer of a later connection is taken for one of the member that has greeted.
 */
final class GrpcChannel implements PeerChannel {
  /** Parts of a channel that has begun to connect. */
  private record Calls(
      ServerProtocol.Client client, ClientCall<byte[], byte[]> exchange, RaftCalls raft) {}

  private final LocalPeer own;
  private final GrpcTransport transport;
  private final Socket probe = new Socket();
  private final Inbox inbox = new Inbox();
  private final CompletableFuture<Greeting> greeting = new CompletableFuture<>();
  // gRPC's calls are not thread-safe.
  private final Object writing = new Object();
  // Of the thread that connects.
  private int port;
  private String ip = "";
  private String host = "";
  private volatile @Nullable Calls calls;
  private volatile boolean ended;
  private volatile Duration readTimeout = Duration.ZERO;

  GrpcChannel(LocalPeer own, GrpcTransport transport) {
    this.own = own;
    this.transport = transport;
  }

  /**
   * Tries the address with a plain socket. gRPC does not tell an unreachable member from a silent
   * one, and Ratis would build and log a client for each attempt while a member is down.
   */
  @Override
  public void connect(SocketAddress address, String host, Duration timeout) throws IOException {
    if (!(address instanceof InetSocketAddress target)) {
      throw new IOException("--peer-transport=grpc cannot connect to the Unix socket " + address);
    }
    try (probe) {
      probe.connect(target, Math.toIntExact(timeout.toMillis()));
    }
    this.ip = target.getAddress().getHostAddress();
    this.port = target.getPort();
    this.host = host;
  }

  @Override
  public Greeting greet(@Nullable PeerTls tls, Duration timeout) throws IOException {
    Calls started = start(tls);
    Greeting peer = awaitGreeting(transport.greetingMax(timeout));
    transport.greeted();
    if (tls != null) {
      SSLSession session = started.exchange().getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
      tls.credentials().endWhenRevoked(Objects.requireNonNull(session), new Revocable());
    }
    return peer;
  }

  private Calls start(@Nullable PeerTls tls) throws IOException {
    if (transport.loops().isShuttingDown()) {
      throw new IOException("this member stops");
    }
    // An IP address, so that gRPC neither looks up names nor chooses among their addresses.
    String address = NetUtil.toSocketAddressString(ip, port);
    ServerProtocol.Client client =
        new ServerProtocol.Client(
            RaftPeer.newBuilder().setId(address).setAddress(address).build(),
            GrpcTransport.WINDOW_BYTES,
            tls == null ? null : new ChannelTls(tls.credentials(), host),
            transport.loops());
    ClientCall<byte[], byte[]> exchange =
        client
            .channel()
            .newCall(
                Exchange.METHOD,
                CallOptions.DEFAULT
                    .withExecutor(Runnable::run)
                    .withMaxInboundMessageSize(Exchange.MESSAGE_BYTES_MAX));
    Calls started =
        new Calls(client, exchange, new RaftCalls(client, inbox, transport.votes(), this::end));
    calls = started;
    if (ended) {
      // The end may have come too early to see the calls.
      client.channel().shutdownNow();
      inbox.requireOpen();
    }
    exchange.start(new Answers(), new Metadata());
    exchange.request(Integer.MAX_VALUE);
    exchange.sendMessage(Exchange.encode(own.greeting()));
    return started;
  }

  private Greeting awaitGreeting(Duration timeout) throws IOException {
    try {
      return greeting.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new SocketTimeoutException("no greeting within " + timeout);
    } catch (InterruptedException e) {
      throw Inbox.interrupted();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
  }

  private Calls calls() {
    return Objects.requireNonNull(calls, "the channel is not connected");
  }

  @Override
  public void setReadTimeout(Duration timeout) {
    readTimeout = timeout;
  }

  @Override
  public void write(Frame request) throws IOException {
    inbox.requireOpen();
    RaftCalls raft = calls().raft();
    switch (request.requestKind()) {
      case APPEND, HEARTBEAT, COMMIT -> raft.appendEntries(request);
      case SNAPSHOT -> raft.installSnapshot(request);
      case VOTE -> raft.requestVote(request);
      case ELECTION -> raft.startLeaderElection(request);
      // Small, and sent by threads that must not wait.
      case READ_INDEX, TERM, KEY -> exchange(request);
      case PROPOSAL, QUESTION -> {
        inbox.awaitRoom(calls().exchange()::isReady);
        exchange(request);
      }
    }
  }

  private void exchange(Frame request) {
    byte[] encoded = request.encoded();
    synchronized (writing) {
      calls().exchange().sendMessage(encoded);
    }
  }

  @Override
  public Frame read() throws IOException {
    return inbox.take(readTimeout);
  }

  private void end(IOException cause) {
    inbox.end(cause);
    ended = true;
    greeting.completeExceptionally(cause);
    Calls open = calls;
    if (open != null) {
      open.client().channel().shutdownNow();
    }
  }

  @Override
  public void close() {
    end(new IOException("connection closed"));
    try {
      probe.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Receiver of the exchange. It runs on an event loop. */
  private final class Answers extends ClientCall.Listener<byte[]> {
    @Override
    public void onMessage(byte[] message) {
      try {
        if (greeting.isDone()) {
          inbox.add(Frame.decode(message));
        } else {
          greeting.complete(Exchange.greeting(message));
        }
      } catch (ProtocolException e) {
        end(e);
      }
    }

    @Override
    public void onReady() {
      inbox.signalRoom();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end(ChannelFailures.of(status));
    }
  }

  /** This channel, for the revocation of the other member's certificate. */
  private final class Revocable implements TlsConnection {
    @Override
    public boolean isOpen() {
      return !ended;
    }

    @Override
    public void end() {
      close();
    }
  }
}
