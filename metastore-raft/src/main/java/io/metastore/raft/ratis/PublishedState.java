package io.metastore.raft.ratis;

import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.ratis.peer.RatisIds;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * The member's term, leader, role and configuration as one record, and the news of its changes.
 *
 * <p>Ratis reports a new leader, but not a new term or the loss of a leader. So each reader
 * compares the record with Ratis' fields, and the first one to find a difference publishes the next
 * record. No reader gets an outdated record. Events and elections read it, so that listeners hear
 * at once.
 *
 * <p>Thread-safe; nothing blocks.
 */
@SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
final class PublishedState {
  /**
   * State of the member.
   *
   * @param leaderId the leader's id as a member; 0 if there is none
   * @param ready true if this member leads, and has applied the entries of earlier terms
   * @param replaced completes when the listeners have heard of the next state
   */
  record State(
      long term,
      @Nullable RaftPeerId leader,
      long leaderId,
      RaftPeerRole role,
      boolean ready,
      RaftConfiguration configuration,
      CompletableFuture<Void> replaced) {
    boolean leads() {
      return role == RaftPeerRole.LEADER;
    }
  }

  private final Supplier<RaftServer.Division> division;
  private final Executor executor;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Map<CompletableFuture<?>, Predicate<State>> requests = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable State> published = new AtomicReference<>();

  /** The executor calls the listeners, because a reader may hold the monitor of Ratis' server. */
  PublishedState(Supplier<RaftServer.Division> division, Executor executor) {
    this.division = division;
    this.executor = executor;
  }

  /** Adds a listener, which must not block. */
  void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Fails a request with a {@link RetryableException} once the state is not valid for it. */
  void failUnless(Predicate<State> valid, CompletableFuture<?> outcome) {
    requests.put(outcome, valid);
    var _ = outcome.whenComplete((done, failure) -> requests.remove(outcome));
    // The news of a change may have passed since the caller has read the state.
    check(outcome, valid);
  }

  private void check(CompletableFuture<?> outcome, Predicate<State> valid) {
    if (!valid.test(get())) {
      outcome.completeExceptionally(new RetryableException("the leader has changed", null));
    }
  }

  /** Returns the present state. */
  @SuppressWarnings("ReferenceEquality") // Ratis replaces its immutable configuration.
  State get() {
    DivisionInfo info = division.get().getInfo();
    while (true) {
      State before = published.get();
      RaftPeerId leader = info.getLeaderId();
      long term = info.getCurrentTerm();
      RaftPeerRole role = info.getCurrentRole();
      boolean ready = info.isLeaderReady();
      RaftConfiguration configuration = division.get().getRaftConf();
      if (before != null
          && before.term() == term
          && Objects.equals(before.leader(), leader)
          && before.role() == role
          && before.ready() == ready
          && before.configuration() == configuration) {
        return before;
      }
      long id = leader == null ? 0 : RatisIds.member(leader);
      var now = new State(term, leader, id, role, ready, configuration, new CompletableFuture<>());
      if (published.compareAndSet(before, now)) {
        executor.execute(() -> announce(before));
        return now;
      }
    }
  }

  private void announce(@Nullable State before) {
    requests.forEach(this::check);
    listeners.forEach(Runnable::run);
    if (before != null) {
      before.replaced().complete(null);
    }
  }
}
