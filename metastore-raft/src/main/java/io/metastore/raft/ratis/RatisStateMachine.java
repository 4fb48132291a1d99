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
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.PrivateAccess;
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
 * Adapter from Ratis' state machine to the apply loop, which takes the commits, and to the {@link
 * LogListener}, which gets the events. It reports the durable state of the engine to Ratis.
 *
 * <p>Thread-safe. The commit stage calls {@link #reinitialize} and reports Ratis' own entries.
 */
public final class RatisStateMachine extends BaseStateMachine {
  /** Receiver of the events by which the write path goes on. Its methods do not block. */
  public interface Observer {
    /** Called for a new leader, and when this member begins or stops to lead. */
    void leadershipChanged();

    /** Called when the store begins to apply commits, and when it has applied all of them. */
    void applying(boolean applies);
  }

  private final ApplyLoop applyLoop;
  private final Supplier<StoreState> flushed;
  private final LogListener listener;
  private final Observer observer;
  private final AppliedIndex applied;
  private final boolean held;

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

  /** Lets the commit stage take the entries of a started server. */
  void follow(RaftServer.Division division) {
    StateMachineUpdater updater = StateMachineUpdater.of(division);
    if (held) {
      PrivateAccess.installations(division).holdStateMachine();
    }
    updater.attach(applyLoop::wake);
    applyLoop.follow(new Commits(updater));
  }

  /** Committed entries of Ratis' log. */
  private final class Commits implements CommittedLog {
    private final StateMachineUpdater updater;
    // While this is true the stage asks again, so that the observer learns of the end.
    private volatile boolean applying;

    Commits(StateMachineUpdater updater) {
      this.updater = updater;
    }

    @Override
    public boolean isDue() {
      return applying || updater.isDue();
    }

    @Override
    public List<Commit> next() throws IOException {
      List<LogEntryProto> entries = updater.next(StageQueue.COUNT_MAX, StageQueue.BYTES_MAX);
      setApplying(!entries.isEmpty());
      List<Commit> commits = new ArrayList<>(entries.size());
      entries.forEach(entry -> commits.add(commit(entry)));
      if (!commits.isEmpty()) {
        listener.committed(commits.getLast().index());
      }
      return commits;
    }

    @Override
    public void applied(Commit last) {
      updateLastAppliedTermIndex(last.term(), last.index());
      applied.advance(last.index());
      setApplying(updater.isDue());
    }

    @Override
    public void end() {
      updater.detach();
      applied.end();
      setApplying(false);
    }

    private void setApplying(boolean now) {
      if (applying != now) {
        applying = now;
        observer.applying(now);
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
        .fetchSnapshot(
            RatisIds.member(RaftPeerId.valueOf(leader.getId())),
            leader.getAddress(),
            firstInLog.getIndex())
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

  /** Continues with the fetched snapshot. A failure ends the commit stage, and so the member. */
  @Override
  public void reinitialize() throws IOException {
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

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    listener.logFailed(cause);
  }
}
