package io.metastore.raft.transport;

import io.metastore.core.task.Signals;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.DescriptorShares;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connections to the peer port, with any transport.
 *
 * <p>Their number is limited: each peer keeps three open, and clients that use the wrong port must
 * not take the file descriptors that the log needs. At the limit a new connection takes the place
 * of the oldest one that has not proved to be a member's. So nobody can keep members out by
 * connections that stay silent. If there is none, the new one is closed at once.
 *
 * <p>Thread-safe; only {@link #awaitChange} blocks.
 */
public final class IncomingConnections {
  private static final Logger LOG = LoggerFactory.getLogger(IncomingConnections.class);

  /** Room for a member: its lanes, a probe, and a connection that it replaces. */
  private static final int EACH_MEMBER = Lane.values().length + 2;

  private final LocalPeer own;
  private final RequestHandler handler;
  // Nearly always empty, and read for every request.
  private volatile Set<Long> unheard = Set.of();
  // Changes once.
  private volatile boolean portOpen = true;
  private final Semaphore changes = new Signals();
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, and in the order of their arrival.
  private final Set<IncomingConnection> open = new LinkedHashSet<>();
  // Guarded by lock. True if the limit was logged, and half of the connections are open.
  private boolean crowded;

  IncomingConnections(LocalPeer own, RequestHandler handler) {
    this.own = own;
    this.handler = handler;
  }

  /**
   * Admits a connection that was just accepted.
   *
   * @param local address on which it was accepted
   * @param remote host and port of the other end; for a Unix socket, its file
   * @param end closes the connection without waiting
   * @return empty if the connection was closed, because there are too many
   */
  public Optional<IncomingConnection> admit(
      SocketAddress local, SocketAddress remote, Runnable end) {
    lock.lock();
    try {
      if (open.size() >= limit() && !makeRoom(local)) {
        end.run();
        return Optional.empty();
      }
      crowded &= open.size() >= DescriptorShares.PEERS / 2;
      IncomingConnection admitted = new IncomingConnection(this, own, handler, remote, end);
      open.add(admitted);
      return Optional.of(admitted);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the limit, which always leaves room for one more member. */
  private int limit() {
    return Math.max(DescriptorShares.PEERS, EACH_MEMBER * (connectedSince().size() + 1));
  }

  private boolean makeRoom(SocketAddress local) {
    if (!crowded) {
      crowded = true;
      LogLine.warn(LOG)
          .addKeyValue("address", local)
          .addKeyValue("connections-max", limit())
          .log("peer port has too many connections, refusing more; is it used by clients?");
    }
    Optional<IncomingConnection> stranger = open.stream().filter(c -> !c.isTrusted()).findFirst();
    stranger.ifPresent(IncomingConnection::close);
    return stranger.isPresent();
  }

  void remove(IncomingConnection ended) {
    lock.lock();
    try {
      if (open.remove(ended) && ended.isGreeted()) {
        changed();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Ends the next {@link #awaitChange}. Called when a member has connected or disconnected. */
  public void changed() {
    changes.release();
  }

  /** Waits until a member has connected or disconnected since the last call. For one thread. */
  public void awaitChange() throws InterruptedException {
    changes.acquire();
    changes.drainPermits();
  }

  /**
   * Returns the members that have a connection to this port, each with the {@link System#nanoTime}
   * at which its oldest one was accepted.
   */
  public Map<Long, Long> connectedSince() {
    Map<Long, Long> since = new HashMap<>();
    lock.lock();
    try {
      for (IncomingConnection connection : open) {
        connection.member().ifPresent(id -> since.putIfAbsent(id, connection.acceptedNanos()));
      }
    } finally {
      lock.unlock();
    }
    return since;
  }

  /** Returns true if anybody is connected, also one that has not greeted yet. */
  public boolean hasConnections() {
    lock.lock();
    try {
      return !open.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  boolean isOpen() {
    return portOpen;
  }

  void portClosed() {
    portOpen = false;
  }

  /** Closes all connections. */
  public void closeAll() {
    lock.lock();
    try {
      List.copyOf(open).forEach(IncomingConnection::close);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Drops all further requests of some members without an answer, as a network does that loses
   * packets. For tests that separate members of one JVM, where no proxy can tell them apart.
   */
  public void setUnheard(Set<Long> members) {
    unheard = Set.copyOf(members);
  }

  boolean isUnheard(long member) {
    return unheard.contains(member);
  }
}
