package io.metastore.raft.ratis;

import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.mvcc.StoreState;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.CommittedLog;
import io.metastore.raft.log.LogListener;
import io.metastore.raft.log.StageQueue;
import io.metastore.raft.ratis.peer.RatisIds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.StateMachineUpdater;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * MetaStore as a state machine of Ratis. {@link #applyTransaction} hands each command to the commit
 * stage, which writes all that wait as one batch. Events go to the {@link LogListener}. The engine
 * is durable by itself, so the latest snapshot is the position of its last flush.
 *
 * <p>Thread-safe. Ratis' updater delivers the entries, one after the other. Ours runs on the commit
 * stage, between two batches, and so never waits here. The published one has a thread, which waits
 * for the store when a batch is full, and before every entry that is no command.
 */
public final class RatisStateMachine extends BaseStateMachine {
  /**
   * Receivers of the events by which the write path goes on. They do not block.
   *
   * @param stateChanged called when term, leader, role or configuration may have changed
   * @param applying gets true when the store begins to apply commits, and false when it has all
   */
  public record Observer(Runnable stateChanged, Consumer<Boolean> applying) {}

  private final ApplyLoop applyLoop;
  private final Supplier<StoreState> flushed;
  private final LogListener listener;
  private final Observer observer;
  private final AppliedIndex applied;
  private final boolean held;
  private final Queue<Commit> commands = new ConcurrentLinkedQueue<>();
  // Set once by follow. Null for an updater with a thread of its own.
  private volatile @Nullable StateMachineUpdater updater;
  // The updater's: the last command, and what it has delivered since the store had everything.
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
  private int openCount;
  private long openBytes;

  /**
   * Creates the adapter.
   *
   * @param applied present state of the engine
   * @param flushed returns the durable state of the engine
   * @param held true if the store must get no command until a snapshot has replaced it
   */
  public RatisStateMachine(
      ApplyLoop applyLoop,
      StoreState applied,
      Supplier<StoreState> flushed,
      LogListener listener,
      Observer observer,
      boolean held) {
    this.held = held;
    this.applyLoop = applyLoop;
    this.flushed = flushed;
    this.listener = listener;
    this.observer = observer;
    this.applied = new AppliedIndex(applied.appliedIndex());
    position(applied).ifPresent(this::setLastAppliedTermIndex);
  }

  /** Returns the index up to which the store has the log. */
  AppliedIndex applied() {
    return applied;
  }

  private static Optional<TermIndex> position(StoreState state) {
    return state.appliedTerm() == 0
        ? Optional.empty()
        : Optional.of(TermIndex.valueOf(state.appliedTerm(), state.appliedIndex()));
  }

  /** Completes when the store has the command. Fails if the commit stage ends before that. */
  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    if (last.isDone() || openCount >= StageQueue.COUNT_MAX || openBytes >= StageQueue.BYTES_MAX) {
      var _ = awaitStore();
    }
    LogEntryProto entry = transaction.getLogEntry();
    last = applied.await(entry.getIndex());
    if (!last.isCompletedExceptionally()) {
      openCount++;
      openBytes += entry.getSerializedSize();
      commands.add(commit(entry));
      applyLoop.wake();
    }
    // The store answers the callers itself, so Ratis gets no reply to keep.
    return last.thenApply(done -> Message.EMPTY);
  }

  /** Waits until the store has all delivered commands. Returns false if it never will. */
  private boolean awaitStore() {
    openCount = 0;
    openBytes = 0;
    return last.handle((done, failure) -> failure == null).join();
  }

  /**
   * Lets the commit stage take the commands.
   *
   * @param updater null for an updater with a thread of its own
   */
  void follow(@Nullable StateMachineUpdater updater) {
    if (held && updater == null) {
      applied.end(); // or the close of the log would wait for the delivered commands
      throw new IllegalStateException("a damaged store needs MetaStore's own StateMachineUpdater");
    }
    this.updater = updater;
    if (updater != null) {
      if (held) {
        updater.hold();
      }
      updater.attach(applyLoop::wake);
    }
    applyLoop.follow(new Commits());
  }

  /** The delivered commands, as the commit stage sees them. */
  private final class Commits implements CommittedLog {
    // While this is true the stage asks again, so that the observer learns of the end.
    private volatile boolean applying;

    @Override
    public boolean isDue() {
      return applying || hasMore();
    }

    private boolean hasMore() {
      return !commands.isEmpty() || (updater != null && updater.isDue());
    }

    @Override
    public List<Commit> next() throws IOException {
      if (updater != null) {
        updater.step(StageQueue.COUNT_MAX, StageQueue.BYTES_MAX);
      }
      List<Commit> commits = new ArrayList<>();
      for (Commit next = commands.poll(); next != null; next = commands.poll()) {
        commits.add(next);
      }
      setApplying(!commits.isEmpty());
      if (!commits.isEmpty()) {
        listener.committed(commits.getLast().index());
      }
      return commits;
    }

    @Override
    public void applied(Commit last) {
      updateLastAppliedTermIndex(last.term(), last.index());
      applied.advance(last.index());
      setApplying(hasMore());
    }

    @Override
    public void end() {
      if (updater != null) {
        updater.detach();
      }
      applied.end();
      setApplying(false);
    }

    private void setApplying(boolean now) {
      if (applying != now) {
        applying = now;
        observer.applying().accept(now);
      }
    }
  }

  private Commit commit(LogEntryProto entry) {
    return new Commit(
        entry.getIndex(),
        entry.getTerm(),
        EntryGroup.split(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
  }

  /** Called for each entry that Ratis handles itself. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (awaitStore()) {
      super.notifyTermIndexUpdated(term, index);
      applied.advance(index);
    }
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    super.initialize(server, groupId, storage);
    getLifeCycle().startAndTransition(() -> {});
  }

  /**
   * Fetches a snapshot of the leader's store, because the leader's log no longer has the next entry
   * for this member, or because this member's store is wrong.
   */
  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    RaftPeerProto leader = role.getFollowerInfo().getLeaderInfo().getId();
    return listener
        .fetchSnapshot(RatisIds.member(leader), leader.getAddress(), firstInLog.getIndex())
        .thenApply(state -> TermIndex.valueOf(state.appliedTerm(), state.appliedIndex()));
  }

  /**
   * Receives the end of an installation. Our replacement of Ratis' {@code
   * SnapshotInstallationHandler} reports dropped snapshots as expired.
   */
  @Override
  public void notifySnapshotInstalled(InstallSnapshotResult result, long index, RaftPeer peer) {
    if (result == InstallSnapshotResult.SNAPSHOT_EXPIRED) {
      listener.snapshotDropped();
    }
  }

  /** Makes the fetched snapshot the store. No entries are applied until {@link #reinitialize}. */
  @Override
  public void pause() {
    listener.makeSnapshotCurrent();
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  /** Continues with the fetched snapshot. A failure ends the member. */
  @Override
  public void reinitialize() throws IOException {
    if (updater != null) {
      install(); // ours calls on the commit stage
    } else if (!awaitStore() || !applyLoop.runBetweenDrains(this::install).join()) {
      throw new IOException("the commit stage has ended");
    }
  }

  private void install() {
    StoreState installed = listener.installSnapshot();
    position(installed).ifPresent(this::setLastAppliedTermIndex);
    applied.advance(installed.appliedIndex());
    getLifeCycle().startAndTransition(() -> {});
  }

  /**
   * Returns the position after which Ratis continues, without files: the engine is durable by
   * itself.
   */
  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return position(flushed.get())
        .map(at -> (SnapshotInfo) new FileListSnapshotInfo(List.of(), at))
        .orElse(null);
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    // A new leader serves after this call, and its store must then have the earlier terms.
    var _ = awaitStore();
    observer.stateChanged().run();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    observer.stateChanged().run();
    listener.leaderChanged(RatisIds.member(leader));
  }

  @Override
  public void notifyLeaderReady() {
    observer.stateChanged().run();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
    observer.stateChanged().run();
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean all) {
    // Ratis ends the group alone only if the other members reject this one in an election.
    listener.logEnded(!all);
  }

  /** Returns the observer of the write path. */
  Observer observer() {
    return observer;
  }

  /** Returns the receiver of the log's events. */
  LogListener listener() {
    return listener;
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    listener.logFailed(cause);
  }
}
