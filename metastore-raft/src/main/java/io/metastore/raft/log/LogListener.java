package io.metastore.raft.log;

import io.metastore.api.storage.StorageException;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.mvcc.StoreState;
import java.util.concurrent.CompletableFuture;

/**
 * Listener for the events of a member's replicated log. Called by the log's threads. Every method
 * must return at once, except {@link #makeSnapshotCurrent} and {@link #installSnapshot}.
 */
public interface LogListener {
  /** Called before committed entries are applied, with the last of them. It is on the disk. */
  void committed(long index);

  /** Called when there is a new leader. */
  void leaderChanged(long leader);

  /** Called when the log's disk failed. The node must stop. */
  void logFailed(Throwable cause);

  /** Called with any other reason why the node must stop. */
  void failed(Throwable cause);

  /** Called when an exception has ended a thread that the log needs. The node must stop. */
  void threadEnded(Thread thread, Throwable cause);

  /**
   * Called when the log has ended by itself. The node must stop.
   *
   * @param rejected true if the other members said that this one is no longer in the cluster
   */
  void logEnded(boolean rejected);

  /** Returns true if a member was removed, and a configuration without it is committed. */
  boolean isRemoved(long member);

  /** Returns the cluster version of this member's store. */
  VersionRecord version();

  /** Answers a request of another member. */
  CompletableFuture<byte[]> answer(byte[] request);

  /**
   * Fetches a snapshot of the leader's store, because the leader's log no longer has the entries
   * that this member needs next, or because this member's store is wrong.
   *
   * @param address address of the leader's peer port
   * @param firstInLog index of the first entry in the leader's log; -1 if it is unknown
   * @return the state in the snapshot
   */
  CompletableFuture<StoreState> fetchSnapshot(long leader, String address, long firstInLog);

  /** Called when the last requested snapshot is no longer needed. */
  void snapshotDropped();

  /**
   * Makes the fetched snapshot the member's store, durably. The log before its end is purged next.
   *
   * @throws IllegalStateException if that is not possible; the node stops
   */
  void makeSnapshotCurrent();

  /**
   * Replaces the open store by the fetched snapshot. Runs on the apply thread.
   *
   * @return the new state of the store
   * @throws StorageException if there is no snapshot, or it cannot be used. The node must stop
   */
  StoreState installSnapshot();
}
