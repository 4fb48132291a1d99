package io.metastore.app.grpc;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The open streams of all methods. They end when the server stops. Those that demand a leader also
 * end when there has been none for three election timeouts (etcd {@code v3rpc/interceptor.go},
 * monitorLeader). Thread-safe.
 */
final class OpenStreams implements AutoCloseable {
  private static final int MISSED_MAX = 3;

  /** Stream of any method. Compared by identity. */
  interface Stream {
    /** Ends the stream, unless it has ended already. */
    void stop(ErrorCode reason);

    /** Returns false if a server that stops lets the stream finish, like a unary call. */
    default boolean endsAtStop() {
      return true;
    }

    /** Tries to end the stream if its client will resume it on a new connection. */
    default void handOver() {}
  }

  private final TaskScope scope = TaskScope.open("leader-monitor");
  private final Set<Stream> open = ConcurrentHashMap.newKeySet();
  // The streams that demand a leader, with the number of checks in a row that have found none.
  private final Map<Stream, Integer> missed = new ConcurrentHashMap<>();
  private volatile boolean stopping; // never reset

  OpenStreams(BooleanSupplier leaderKnown, Duration electionTimeout) {
    scope.forkEvery("check", electionTimeout, () -> check(leaderKnown));
  }

  /** Adds a stream. Returns false if it has ended instead, because the server stops. */
  boolean add(Stream stream, boolean demandsLeader) {
    open.add(stream);
    if (demandsLeader) {
      missed.put(stream, 0);
    }
    if (stopping && stream.endsAtStop()) {
      stream.stop(ErrorCode.STOPPED);
      return false;
    }
    return true;
  }

  void remove(Stream stream) {
    open.remove(stream);
    missed.remove(stream);
  }

  void handOver() {
    open.forEach(Stream::handOver);
  }

  /** Ends the streams, including those that start later, with the status of a stopped server. */
  void stop() {
    stopping = true;
    open.stream().filter(Stream::endsAtStop).forEach(stream -> stream.stop(ErrorCode.STOPPED));
  }

  private void check(BooleanSupplier leaderKnown) {
    List<Stream> demanding = List.copyOf(missed.keySet());
    boolean known = demanding.isEmpty() || leaderKnown.getAsBoolean();
    for (Stream stream : demanding) {
      missed.computeIfPresent(stream, (same, before) -> known ? 0 : before + 1);
      if (missed.remove(stream, MISSED_MAX)) {
        stream.stop(ErrorCode.NO_LEADER);
      }
    }
  }

  @Override
  public void close() {
    scope.close();
  }
}
