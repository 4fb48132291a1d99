package io.metastore.raft.ratis.rpc;

import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.raft.incarnation.Incarnation;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.SharedConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Connections that this member keeps open to each other voter and learner, whatever its own role.
 * So a member that can be elected can also lead, and its followers can forward to it at once.
 * Followers also know each other's runs.
 *
 * <p>Thread-safe; one task runs {@link #keepOpen}.
 */
final class StandingConnections {
  /** Interval at which connections to the other members are opened again. */
  private static final Duration CONNECT_INTERVAL = Duration.ofMillis(100);

  private final PeerLink link;
  private final Incarnation own;
  // By member: the incarnation to which its connections lead; 0 if none was known.
  private final Map<Long, Long> incarnations = new ConcurrentHashMap<>();

  StandingConnections(PeerLink link, Incarnation own) {
    this.link = link;
    this.own = own;
  }

  /**
   * Opens the missing connections, until interrupted.
   *
   * @param interval at which it looks for members that were added or moved
   */
  void keepOpen(Supplier<List<PeerAddress>> others, Duration interval) throws InterruptedException {
    while (true) {
      TaskScope.pause(Ticks.untilNext(CONNECT_INTERVAL));
      for (PeerAddress other : others.get()) {
        disconnectIfReplaced(other.member());
        link.connect(other);
      }
      link.awaitChange(Duration.ofNanos(Ticks.untilNext(interval)));
    }
  }

  /** Returns a connection to the latest known incarnation of a member. */
  SharedConnection to(PeerAddress other, Lane lane) throws IOException {
    disconnectIfReplaced(other.member());
    return link.connection(other, lane);
  }

  /** The process of the earlier incarnation may still run, and its answers must not count. */
  private void disconnectIfReplaced(long member) {
    long now = own.of(member);
    long before = incarnations.getOrDefault(member, 0L);
    if (now != before) {
      if (before != 0) {
        link.disconnect(member);
      }
      incarnations.put(member, now);
    }
  }
}
