package io.metastore.raft.snapshot;

import io.metastore.api.file.FileTrees;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.compact.Compactor;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replacement of this member's store by a snapshot of the leader's. It has three steps: fetch the
 * snapshot, make it the current store in the data directory, and install it while readers keep the
 * old one.
 *
 * <p>The log's threads call one step at a time.
 */
public final class StoreReplacement {
  private static final Logger LOG = LoggerFactory.getLogger(StoreReplacement.class);

  /** Parts that follow the contents of the store. They get the new contents in this order. */
  public record Parts(
      ReplaceableEngine engine, StateMachine stateMachine, Compactor compactor, Flusher flusher) {}

  private final SnapshotInstaller installer;
  private final Parts parts;
  private final TaskScope scope;
  private final SnapshotFetches fetches;
  private final Runnable fellBehind;
  // True if the files of the present store must be kept when it is replaced.
  private final AtomicBoolean keeps = new AtomicBoolean();
  // Folder of the engine's files. Written by the apply thread only.
  private volatile Path folder;

  /**
   * Creates the replacement.
   *
   * @param folder folder of the present store
   * @param scope scope of the tasks that fetch a snapshot and remove a store
   * @param replica true if this member stops when its disk has no room for a snapshot
   * @param fellBehind called before each fetch; must not block
   */
  public StoreReplacement(
      SnapshotInstaller installer,
      Path folder,
      Parts parts,
      TaskScope scope,
      boolean replica,
      Runnable fellBehind) {
    this.fellBehind = fellBehind;
    this.installer = installer;
    this.folder = folder;
    this.parts = parts;
    this.scope = scope;
    this.fetches = new SnapshotFetches(scope, replica);
  }

  /**
   * Fetches a snapshot from the leader, or completes that of a former leader. Returns its state.
   *
   * @param firstInLog index of the first entry in the leader's log; -1 if it is unknown
   */
  public CompletableFuture<StoreState> fetch(PeerAddress leader, long firstInLog) {
    fellBehind.run();
    long indexMin = Math.max(firstInLog - 1, parts.flusher().flushed().appliedIndex());
    return fetches.start(installer, leader, indexMin);
  }

  /** See {@link SnapshotFetches#fetchAndUse}. */
  void fetchAndUse(PeerAddress from, SnapshotFetches.Use use)
      throws IOException, InterruptedException, StartException {
    fetches.fetchAndUse(installer, from, use);
  }

  /**
   * Frees the room of the last replaced store. Any thread may call this.
   *
   * @return the further bytes that will be free when a running replacement has ended
   */
  public long freeRoom() {
    // In this order, because a store may be renamed meanwhile.
    long beside = installer.folders().bytesBeside(folder);
    installer.folders().dropReplaced();
    return Math.min(beside, parts.engine().sizes().totalBytes());
  }

  /** Drops the newest snapshot. */
  public void drop() {
    fetches.drop(installer);
  }

  /**
   * Makes the fetched snapshot the member's store, durably.
   *
   * @throws IOException if there is none, or the data directory cannot be written
   */
  public void makeCurrent() throws IOException {
    WatchedDisk.Call watched = parts.engine().disk().write();
    try {
      installer.makeCurrent(parts.flusher().flushed());
    } finally {
      watched.close();
    }
  }

  /**
   * Replaces the open store by the fetched snapshot, and returns its state. Only the apply thread
   * may call this, between two drains.
   *
   * @throws IOException if there is none
   */
  public StoreState install() throws IOException {
    SnapshotInstaller.Installed snapshot =
        installer.take().orElseThrow(() -> new IOException("no snapshot was received"));
    replaceBy(snapshot);
    return snapshot.state();
  }

  /** Takes the last two steps for a snapshot that has caught up to the store's state. */
  void installAt(StoreState state) {
    installer.advanced(state);
    keepPresentStore();
    try {
      makeCurrent();
      var _ = install();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Keeps the files of the present store when it is replaced, because its contents are wrong. */
  public void keepPresentStore() {
    keeps.set(true);
  }

  private void replaceBy(SnapshotInstaller.Installed snapshot) {
    boolean keep = keeps.getAndSet(false);
    ReplaceableEngine.Retired before = parts.engine().replace(snapshot.engine());
    parts.stateMachine().reload();
    parts.compactor().storeReplaced(snapshot.state());
    parts.flusher().engineReplaced(snapshot.state());
    Path oldFolder = folder;
    folder = snapshot.directory();
    // A platform thread: closing an engine is a long native call.
    scope.forkPlatform("retired-store", () -> remove(before, oldFolder, keep));
    LogLine.info(LOG)
        .asEvent()
        .addKeyValue("applied-index", snapshot.state().appliedIndex())
        .addKeyValue("revision", snapshot.state().revision())
        .log("store replaced by a snapshot");
  }

  /** Removes a replaced store after its last view is closed. A slow client may delay that. */
  private void remove(ReplaceableEngine.Retired store, Path oldFolder, boolean keep)
      throws InterruptedException {
    store.close();
    try {
      if (keep) {
        installer.folders().keepReplaced(oldFolder);
      } else {
        FileTrees.delete(oldFolder);
      }
    } catch (IOException e) {
      LOG.warn("replaced store not removed, the next start will remove it", e);
    }
  }
}
