package io.metastore.raft.transport;

import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link PeerPort} of the built-in transport, with one thread for each connection. */
final class FramePort implements PeerPort {
  private static final Logger LOG = LoggerFactory.getLogger(FramePort.class);

  private static final long ACCEPT_PAUSE_NANOS = 100_000_000;

  private final List<ListeningSocket> ports;
  private final LocalPeer own;
  private final IncomingConnections callers;
  private final TaskScope scope;

  private FramePort(
      List<ListeningSocket> ports, LocalPeer own, IncomingConnections callers, TaskScope scope) {
    this.ports = List.copyOf(ports);
    this.own = own;
    this.callers = callers;
    this.scope = scope;
  }

  /** See {@link PeerTransport#listen}. */
  static FramePort open(
      String name, List<SocketAddress> addresses, LocalPeer own, IncomingConnections callers)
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
    FramePort opened = new FramePort(ports, own, callers, TaskScope.openIndependent(name));
    // A platform thread, so that a busy member still accepts the connections of an election.
    ports.forEach(
        port -> opened.scope.forkPlatformRetrying("accept", () -> opened.acceptLoop(port)));
    return opened;
  }

  @Override
  public SocketAddress address() {
    return ports.getFirst().address();
  }

  private void acceptLoop(ListeningSocket port) throws InterruptedException {
    while (!port.isClosed()) {
      try {
        Socket socket = port.accept();
        SocketAddress remote =
            socket instanceof UnixSocket ? port.address() : socket.getRemoteSocketAddress();
        callers
            .admit(port.address(), remote, () -> FrameSocket.close(socket))
            .ifPresent(caller -> start(socket, caller));
      } catch (IOException e) {
        if (!port.isClosed()) {
          // The process has no descriptors left, or the connection ended at once.
          LOG.debug("connection not accepted", e);
          TaskScope.pause(ACCEPT_PAUSE_NANOS);
        }
      }
    }
  }

  private void start(Socket socket, IncomingConnection caller) {
    try {
      // A platform thread: log entries wake it, and a virtual one would be woken by another thread.
      scope.forkPlatform("peer", () -> serve(socket, caller));
    } catch (IllegalStateException | OutOfMemoryError e) {
      // This member stops, or no thread can be created.
      LOG.debug("connection not served", e);
      caller.close();
    }
  }

  private void serve(Socket accepted, IncomingConnection caller) {
    FrameWriter answers = new FrameWriter();
    CountDownLatch greeted = new CountDownLatch(1);
    try (caller) {
      // No timeout of the socket: after one, as after a write of a virtual thread, the JDK takes
      // three system calls for each read.
      scope.fork("greeting", () -> closeUnless(greeted, caller));
      FrameSocket socket = greet(accepted, own, caller);
      greeted.countDown();
      // A platform thread: leases are renewed here, also while a program uses all carrier threads.
      scope.forkPlatform("answers", () -> write(answers, socket));
      while (true) {
        Frame request = socket.read();
        RequestKind kind = request.requestKind();
        CompletableFuture<Frame> answer = caller.answer(request);
        if (kind.isAnswered()) {
          var _ = answer.thenAccept(frame -> send(kind, frame, socket, answers));
        }
      }
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      LOG.debug("connection of a peer ended", e);
    } finally {
      greeted.countDown();
      answers.close();
    }
  }

  private static void closeUnless(CountDownLatch greeted, IncomingConnection caller)
      throws InterruptedException {
    if (!greeted.await(IncomingConnection.GREETING_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
      caller.close();
    }
  }

  /** Greets on a connection that was accepted. Waits until the connection is closed, at most. */
  static FrameSocket greet(Socket accepted, LocalPeer own, IncomingConnection caller)
      throws IOException {
    try {
      FrameSocket socket = FrameSocket.open(accepted, null, own, Duration.ZERO);
      caller.greeted(socket.peer());
      return socket;
    } catch (IOException e) {
      caller.refused(e);
      throw e;
    }
  }

  private static void write(FrameWriter answers, FrameSocket socket) throws InterruptedException {
    try {
      answers.run(socket::write);
    } catch (IOException e) {
      // The thread that reads notices the end, too.
      LOG.debug("answer not sent", e);
    } catch (RuntimeException | Error e) {
      socket.close();
      throw e;
    }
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
    callers.closeAll();
    scope.close();
  }
}
