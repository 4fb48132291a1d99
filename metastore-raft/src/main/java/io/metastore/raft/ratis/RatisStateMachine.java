package io.metastore.raft.ratis;

import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.mvcc.StoreState;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.log.LogListener;
import io.metastore.raft.ratis.peer.RatisIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Adapter from Ratis' state machine to the apply loop, which gets the commits, and to the {@link
 * LogListener}, which gets the events. It reports the durable state of the engine to Ratis.
 *
 * <p>Ratis' threads call the methods; {@link #applyTransaction} is called by one thread at a time,
 * in log order.
 */
public final class RatisStateMachine extends BaseStateMachine {
  /** Receiver of the events by which the write path goes on. Its methods do not block. */
  public interface Observer {
    /** Called for a new leader, and when this member begins or stops to lead. */
    default void leadershipChanged() {}

    /** Called for each commit, with a future that completes when the store is done with it. */
    default void applying(CompletableFuture<?> applied) {}
  }

  /** Position after every log entry. */
  private static final TermIndex END = TermIndex.valueOf(Long.MAX_VALUE, Long.MAX_VALUE);

  private final ApplyLoop applyLoop;
  private final Supplier<StoreState> flushed;
  private final LogListener listener;
  private final Observer observer;
  private final AppliedIndex applied;
  // True if a snapshot could not be installed; the node stops. Written by Ratis' updater thread.
  private volatile boolean ended;

  /**
   * Creates the adapter.
   *
   * @param applied present state of the engine
   * @param flushed returns the durable state of the engine
   */
  public RatisStateMachine(
      ApplyLoop applyLoop,
      StoreState applied,
      Supplier<StoreState> flushed,
      LogListener listener,
      Observer observer) {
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

  /**
   * Puts a committed entry into the queue of the commit stage. Waits for room, so a slow store
   * holds the log back. The message is empty, because the stage answers the callers itself.
   */
  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    Commit commit = commit(transaction.getLogEntry());
    listener.committed(commit.index());
    // The dependents are added first, so that the stage runs them, in the order of the log.
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    CompletableFuture<Message> reply = done.thenApply(visible -> finish(commit, visible));
    observer.applying(done);
    applyLoop.commit(commit, done);
    return reply;
  }

  private Message finish(Commit commit, boolean visible) {
    if (visible) {
      updateLastAppliedTermIndex(commit.term(), commit.index());
      applied.advance(commit.index());
    } else {
      // A closing node does not apply its last commits. It gets them again after its next start.
      applied.end();
    }
    return Message.EMPTY;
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
    super.notifyTermIndexUpdated(term, index);
    applied.advance(index);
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
        .fetchSnapshot(RatisIds.member(RaftPeerId.valueOf(leader.getId())), leader.getAddress())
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

  /**
   * Continues with the fetched snapshot. This method never fails: after a failure while the log is
   * being closed, Ratis' updater thread would not end, and closing would wait for it. Instead the
   * node stops, and {@link #getLatestSnapshot} reports that there is nothing left to apply.
   */
  @Override
  public void reinitialize() throws IOException {
    Optional<StoreState> installed = listener.installSnapshot();
    ended = installed.isEmpty();
    installed.flatMap(RatisStateMachine::position).ifPresent(this::setLastAppliedTermIndex);
    installed.ifPresentOrElse(state -> applied.advance(state.appliedIndex()), applied::end);
    if (!ended) {
      getLifeCycle().startAndTransition(() -> {});
    }
  }

  /**
   * Returns the position after which Ratis continues, without files: the engine is durable by
   * itself.
   */
  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return (ended ? Optional.of(END) : position(flushed.get()))
        .map(at -> (SnapshotInfo) new FileListSnapshotInfo(List.of(), at))
        .orElse(null);
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    listener.configurationWritten(index);
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    observer.leadershipChanged();
    listener.leaderChanged(RatisIds.member(leader));
  }

  @Override
  public void notifyLeaderReady() {
    observer.leadershipChanged();
    listener.leadershipChanged();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
    observer.leadershipChanged();
    listener.leadershipChanged();
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean all) {
    // Ratis ends the group alone only if the other members reject this one in an election.
    listener.logEnded(!all);
  }

  /** Returns the receiver of the log's events. */
  LogListener listener() {
    return listener;
  }

  /** Called when an exception has ended one of Ratis' threads. */
  void threadEnded(Thread thread, Throwable cause) {
    listener.threadEnded(thread, cause);
  }

  /** Called when this member cannot write its term, its vote, or the configuration. */
  void fileNotWritten(Path file, IOException cause) {
    listener.fileNotWritten(file, cause);
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    listener.logFailed(cause);
  }
}
