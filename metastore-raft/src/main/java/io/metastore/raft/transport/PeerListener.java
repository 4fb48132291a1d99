package io.metastore.raft.transport;

import io.metastore.core.task.Failures;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.options.DescriptorShares;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer port of a member, on one or more addresses.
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

  private final List<ListeningSocket> ports;
  private final LocalPeer own;
  private final RequestHandler handler;
  private final TaskScope scope;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  // By the order of their arrival: connections that have not proved yet to be a member's.
  private final NavigableMap<Long, Socket> strangers = new ConcurrentSkipListMap<>();
  // Nearly always empty, and read for every request.
  private volatile Set<Long> unheard = Set.of();
  private final ReentrantLock accepting = new ReentrantLock();
  // Guarded by that lock. Crowded: the limit was logged, and half of the connections are open.
  private boolean crowded;
  private long arrivals;

  private PeerListener(
      List<ListeningSocket> ports, LocalPeer own, RequestHandler handler, TaskScope scope) {
    this.ports = List.copyOf(ports);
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
    return open(name, List.of(address), own, handler);
  }

  /**
   * Listens on all addresses, or on none.
   *
   * @param addresses hosts and ports, and files of Unix sockets
   * @throws IOException if an address cannot be used
   */
  public static PeerListener open(
      String name, List<SocketAddress> addresses, LocalPeer own, RequestHandler handler)
      throws IOException {
    List<ListeningSocket> ports = new ArrayList<>();
    try {
      for (SocketAddress address : addresses) {
        ports.add(ListeningSocket.open(address));
      }
    } catch (IOException e) {
      close(ports);
      throw e;
    }
    PeerListener listener = new PeerListener(ports, own, handler, TaskScope.open(name));
    ports.forEach(port -> listener.scope.forkPlatform("accept", () -> listener.acceptLoop(port)));
    return listener;
  }

  /** Returns the first address that it listens on, which must be a host and a port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) ports.getFirst().address();
  }

  /**
   * Drops all further requests of some members without an answer, as a network does that loses
   * packets. For tests that separate members of one JVM, where no proxy can tell them apart.
   */
  public void setUnheard(Set<Long> members) {
    unheard = Set.copyOf(members);
  }

  private void acceptLoop(ListeningSocket port) throws InterruptedException {
    while (!port.isClosed()) {
      try {
        Socket socket = port.accept();
        accepting.lock();
        try {
          accept(port, socket);
        } finally {
          accepting.unlock();
        }
      } catch (IOException e) {
        if (!port.isClosed()) {
          // The process has no descriptors left, or the connection ended at once.
          LOG.debug("connection not accepted", e);
          TaskScope.pause(ACCEPT_PAUSE_NANOS);
        }
      }
    }
  }

  private void accept(ListeningSocket port, Socket socket) throws IOException {
    if (open.size() >= DescriptorShares.PEERS) {
      if (!crowded) {
        crowded = true;
        LOG.atWarn()
            .addKeyValue("address", port.address())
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
    own.routes().ended(socket);
  }

  private void serve(Socket accepted, long arrival) throws IOException {
    FrameWriter answers = new FrameWriter();
    try (accepted;
        FrameSocket socket = FrameSocket.accept(accepted, own)) {
      strangers.remove(arrival);
      if (socket.peer().member() != 0 && socket.peer().cluster() == own.greeting().cluster()) {
        own.routes().accepted(socket.peer().member(), accepted);
      }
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

  private static void close(List<ListeningSocket> ports) throws IOException {
    for (ListeningSocket port : ports) {
      port.close();
    }
  }

  @Override
  public void close() throws IOException {
    close(ports);
    scope.cancel();
    for (Socket socket : open) {
      socket.close();
    }
    scope.close();
  }
}
