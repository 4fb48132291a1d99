package io.metastore.raft.transport;

import io.metastore.core.task.Failures;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.options.DescriptorShares;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer port of a member.
 *
 * <p>The number of connections is limited: each peer opens up to six, and clients that use the
 * wrong port must not take the file descriptors that the log needs. At the limit a new connection
 * takes the place of the oldest one that has not proved to be a member's. So nobody can keep
 * members out by connections that stay silent. If there is none, the new one is closed at once.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
public final class PeerListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerListener.class);

  private static final long ACCEPT_PAUSE_NANOS = 100_000_000;

  private final ServerSocket port;
  private final LocalPeer own;
  private final RequestHandler handler;
  private final TaskScope scope;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  // By the order of their arrival: connections that have not proved yet to be a member's.
  private final NavigableMap<Long, Socket> strangers = new ConcurrentSkipListMap<>();
  // Nearly always empty, and read for every request.
  private volatile Set<Long> unheard = Set.of();
  // Of the accepting thread. Crowded: the limit was logged, and half of the connections are open.
  private boolean crowded;
  private long arrivals;

  private PeerListener(ServerSocket port, LocalPeer own, RequestHandler handler, TaskScope scope) {
    this.port = port;
    this.own = own;
    this.handler = handler;
    this.scope = scope;
  }

  /**
   * Listens on an address.
   *
   * @throws IOException if the address cannot be used
   */
  public static PeerListener open(
      String name, InetSocketAddress address, LocalPeer own, RequestHandler handler)
      throws IOException {
    ServerSocket port = new ServerSocket();
    try {
      port.setReuseAddress(true);
      port.bind(address);
    } catch (IOException e) {
      port.close();
      throw e;
    }
    PeerListener listener = new PeerListener(port, own, handler, TaskScope.open(name));
    listener.scope.forkPlatform("accept", listener::acceptLoop);
    return listener;
  }

  /** Returns the address that it listens on. */
  public InetSocketAddress address() {
    return (InetSocketAddress) port.getLocalSocketAddress();
  }

  /**
   * Drops all further requests of some members without an answer, as a network does that loses
   * packets. For tests that separate members of one JVM, where no proxy can tell them apart.
   */
  public void setUnheard(Set<Long> members) {
    unheard = Set.copyOf(members);
  }

  private void acceptLoop() throws InterruptedException {
    while (!port.isClosed()) {
      try {
        accept(port.accept());
      } catch (IOException e) {
        if (!port.isClosed()) {
          // The process has no descriptors left, or the connection ended at once.
          LOG.debug("connection not accepted", e);
          TaskScope.pause(ACCEPT_PAUSE_NANOS);
        }
      }
    }
  }

  private void accept(Socket socket) throws IOException {
    if (open.size() >= DescriptorShares.PEERS) {
      if (!crowded) {
        crowded = true;
        LOG.atWarn()
            .addKeyValue("address", port.getLocalSocketAddress())
            .addKeyValue("connections-max", DescriptorShares.PEERS)
            .log("peer port has too many connections, refusing more; is it used by clients?");
      }
      if (!endOldestStranger()) {
        socket.close();
        return;
      }
    }
    crowded &= open.size() >= DescriptorShares.PEERS / 2;
    open.add(socket);
    long arrival = ++arrivals;
    strangers.put(arrival, socket);
    try {
      // A platform thread: log entries wake it, and a virtual one would be woken by another thread.
      scope.forkPlatform("peer", () -> serve(socket, arrival));
    } catch (IllegalStateException | OutOfMemoryError e) {
      // This member stops, or no thread can be created.
      LOG.debug("connection not served", e);
      forget(socket, arrival);
      socket.close();
    }
  }

  private boolean endOldestStranger() throws IOException {
    Map.Entry<Long, Socket> oldest = strangers.pollFirstEntry();
    if (oldest == null) {
      return false;
    }
    open.remove(oldest.getValue());
    oldest.getValue().close();
    return true;
  }

  private void forget(Socket socket, long arrival) {
    strangers.remove(arrival);
    open.remove(socket);
  }

  private void serve(Socket accepted, long arrival) throws IOException {
    FrameWriter answers = new FrameWriter();
    try (accepted;
        FrameSocket socket = FrameSocket.accept(accepted, own)) {
      strangers.remove(arrival);
      scope.fork("answers", () -> write(answers, socket));
      while (true) {
        Frame request = socket.read();
        if (!unheard.contains(socket.peer().member())) {
          handle(RequestKind.of(request.kind()), request, socket, answers);
        }
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("connection of a peer ended", e);
    } finally {
      answers.close();
      forget(accepted, arrival);
    }
  }

  private static void write(FrameWriter answers, FrameSocket socket) throws InterruptedException {
    try {
      answers.run(socket);
    } catch (IOException e) {
      // The thread that reads notices the end, too.
      LOG.debug("answer not sent", e);
    }
  }

  private void handle(RequestKind kind, Frame request, FrameSocket socket, FrameWriter answers) {
    CompletableFuture<byte[]> answer;
    try {
      answer = handler.handle(socket.peer(), kind, request.body());
    } catch (IOException e) {
      socket.refused(own, e);
      answer = CompletableFuture.failedFuture(e);
    } catch (RuntimeException e) {
      answer = CompletableFuture.failedFuture(e);
    }
    if (!kind.isAnswered()) {
      return;
    }
    CompletableFuture<Void> unused =
        answer
            .handle((body, failure) -> answer(request, body, failure))
            .thenAccept(frame -> send(kind, frame, socket, answers));
  }

  private static Frame answer(Frame request, byte[] body, Throwable failure) {
    if (failure == null) {
      return new Frame(Frame.ANSWER, request.call(), body);
    }
    Throwable cause = Failures.cause(failure);
    return new Frame(
        Frame.FAILURE, request.call(), cause.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static void send(RequestKind kind, Frame frame, FrameSocket socket, FrameWriter answers) {
    if (!kind.isAnsweredAtOnce()) {
      if (!answers.offer(frame)) {
        socket.close();
      }
      return;
    }
    try {
      // At once, on the thread that has the answer.
      socket.write(frame);
    } catch (IOException e) {
      LOG.debug("answer not sent", e);
    }
  }

  @Override
  public void close() throws IOException {
    port.close();
    scope.cancel();
    for (Socket socket : open) {
      socket.close();
    }
    scope.close();
  }
}
