package io.metastore.transport.grpc;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.transport.IncomingConnection;
import io.metastore.raft.transport.IncomingConnections;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerChannel;
import io.metastore.raft.transport.PeerPort;
import io.metastore.raft.transport.PeerTransport;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;

/** Threads of one member's channels and ports. Thread-safe. */
final class GrpcTransport implements PeerTransport {
  /** Flow-control window of HTTP/2: a full request of entries needs one round trip. */
  static final int WINDOW_BYTES = 4 << 20;

  /** Each takes two file descriptors. A member has few connections, however large its machine. */
  private static final int EVENT_LOOPS = 2;

  private static final long CLOSE_SECONDS_MAX = 1;

  private final EventLoopGroup loops;
  private final TaskScope votes;
  private volatile boolean loaded;

  GrpcTransport(String member) {
    this.loops = openLoops(EVENT_LOOPS, member + "/grpc");
    this.votes = TaskScope.openIndependent(member + "/grpc");
  }

  static EventLoopGroup openLoops(int threads, String name) {
    // Platform threads, because each one waits in a selector.
    return new NioEventLoopGroup(threads, new DefaultThreadFactory(name, true));
  }

  /** Closes event loops with their sockets, and waits for that. */
  static void close(EventLoopGroup loops) {
    var _ = loops.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  @Override
  public PeerChannel channel(PeerAddress to, LocalPeer own) {
    return new GrpcChannel(own, this);
  }

  EventLoopGroup loops() {
    return loops;
  }

  /** Returns the scope of the calls of Ratis' client that block. */
  TaskScope votes() {
    return votes;
  }

  /**
   * Returns the time for a greeting. The first one also waits while gRPC and TLS are loaded. If
   * that counted as silence, a starting member would overlook a second process with its id.
   */
  Duration greetingMax(Duration wanted) {
    return loaded ? wanted : wanted.plus(IncomingConnection.GREETING_MAX);
  }

  /** Records that a channel has received a greeting. */
  void greeted() {
    loaded = true;
  }

  @Override
  public PeerPort listen(
      String name, List<SocketAddress> addresses, LocalPeer own, IncomingConnections callers)
      throws IOException {
    return GrpcPeerPort.open(name, addresses, own, callers, loops);
  }

  @Override
  public void close() {
    try {
      votes.close();
    } finally {
      close(loops);
    }
  }
}
