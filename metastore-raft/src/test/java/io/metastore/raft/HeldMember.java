package io.metastore.raft;

import io.metastore.raft.ratis.peer.RatisIds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Member whose threads are blocked, until this is closed, at one of the points that Ratis defines
 * for its own tests. Requests that take the short way of {@code FollowerLog} pass no such point.
 * Thread-safe.
 */
final class HeldMember implements AutoCloseable {
  /** The member is requested to start an election at once. */
  static final String ASKED_TO_STAND = "RaftServerImpl.startLeaderElection";

  /** The member has received entries or a heartbeat, and has not looked at them yet. */
  static final String ENTRIES_RECEIVED = "RaftServerImpl.appendEntries";

  /** The member has written entries to its log, and has not answered the leader yet. */
  static final String ENTRIES_TAKEN = "RaftServerImpl.appendEntries.logComplete";

  private record Place(String point, Object member) {}

  // Ratis has one hook for each point in a JVM, which the tests share.
  private static final Map<Place, Runnable> ACTIONS = new ConcurrentHashMap<>();

  private final Place place;
  private final CountDownLatch released = new CountDownLatch(1);
  private final AtomicInteger held = new AtomicInteger();

  private HeldMember(String point, long member, Consumer<HeldMember> action) {
    place = new Place(point, RatisIds.peer(member));
    ACTIONS.put(place, () -> action.accept(this));
    CodeInjectionForTesting.put(
        point,
        (at, by, what) -> {
          ACTIONS.getOrDefault(new Place(point, at), () -> {}).run();
          return true;
        });
  }

  /**
   * Holds a member.
   *
   * @param when condition, checked each time that a thread reaches the point
   */
  static HeldMember at(String point, Node member, BooleanSupplier when) {
    return at(point, member.consensus().memberId(), when);
  }

  /** Holds the member with an id, which need not run yet. */
  static HeldMember at(String point, long member, BooleanSupplier when) {
    return new HeldMember(
        point,
        member,
        held -> {
          if (when.getAsBoolean()) {
            held.hold();
          }
        });
  }

  /** Makes each request of a member that reaches a point fail, instead of holding it. */
  static HeldMember failingAt(String point, Node member) {
    return new HeldMember(
        point,
        member.consensus().memberId(),
        failing -> {
          failing.held.incrementAndGet();
          throw new IllegalStateException("refused by the test");
        });
  }

  private void hold() {
    held.incrementAndGet();
    try {
      released.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the number of threads that were held. */
  int times() {
    return held.get();
  }

  @Override
  public void close() {
    ACTIONS.remove(place);
    released.countDown();
  }
}
