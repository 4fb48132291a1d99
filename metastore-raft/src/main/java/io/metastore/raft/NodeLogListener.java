package io.metastore.raft;

import io.metastore.api.storage.StorageException;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.mvcc.StoreState;
import io.metastore.protocol.logging.EventLog;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.log.LogListener;
import io.metastore.raft.membership.Membership;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.snapshot.StoreReplacement;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listener that connects the events of a member's log to the parts of its node. Thread-safe. */
final class NodeLogListener implements LogListener {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLogListener.class);

  private static final String UNUSABLE_SNAPSHOT =
      "the snapshot of the leader's store cannot be used";

  private final NodeOptions options;
  private final DataDirectory directory;
  private final Membership membership;
  private final PeerService service;
  private final StoreReplacement replacement;
  private final Consumer<Throwable> failed;
  private final @Nullable EventLog events = EventLog.current();
  private volatile boolean closing;

  /**
   * Creates the listener of a node.
   *
   * @param failed receives each failure that must stop the node
   */
  NodeLogListener(
      NodeOptions options,
      DataDirectory directory,
      Membership membership,
      PeerService service,
      StoreReplacement replacement,
      Consumer<Throwable> failed) {
    this.options = options;
    this.directory = directory;
    this.membership = membership;
    this.service = service;
    this.replacement = replacement;
    this.failed = failed;
  }

  /** Called when the node closes. From then on the end of the log is not a failure. */
  void closing() {
    closing = true;
  }

  @Override
  public void committed(long index) {
    try {
      directory.logMark().committed(index);
      if (directory.identity().replica()) {
        // After a crash its readers find what they have seen. No commit waits for a replica.
        directory.logMark().flush();
      }
    } catch (StorageException e) {
      failed.accept(e);
    }
  }

  @Override
  public void leaderChanged(long leader) {
    options.metrics().leaderChanged(true);
    LogLine line =
        LogLine.at(LOG, options.member().routineLevel())
            .asEvent()
            .addKeyValue("name", options.member().name())
            .addKeyValue("leader", MemberIds.hex(leader));
    EventLog.runFor(events, () -> line.log("leader elected"));
  }

  @Override
  public void logFailed(Throwable cause) {
    failed.accept(new IOException("the log in " + directory.log() + " failed", cause));
  }

  @Override
  public void failed(Throwable cause) {
    failed.accept(cause);
  }

  @Override
  public void threadEnded(Thread thread, Throwable cause) {
    failed.accept(
        cause instanceof StartException
            ? cause
            : new IllegalStateException("thread " + thread.getName() + " ended: " + cause, cause));
  }

  @Override
  public void logEnded(boolean rejected) {
    if (closing) {
      return;
    }
    if (rejected) {
      membership.rejected();
    } else {
      failed.accept(
          new IllegalStateException(
              "the log of member "
                  + options.member().name()
                  + " ended unexpectedly, see the log lines above"));
    }
  }

  @Override
  public CompletableFuture<byte[]> answer(byte[] request) {
    return service.handle(request);
  }

  @Override
  public CompletableFuture<StoreState> fetchSnapshot(long leader, String address, long firstInLog) {
    return replacement.fetch(new PeerAddress(leader, address), firstInLog);
  }

  @Override
  public boolean isRemoved(long member) {
    return membership.isRemoved(member);
  }

  @Override
  public VersionRecord version() {
    return membership.version();
  }

  @Override
  public void snapshotDropped() {
    replacement.drop();
  }

  @Override
  public void makeSnapshotCurrent() {
    try {
      replacement.makeCurrent();
    } catch (IOException | RuntimeException e) {
      if (!closing) {
        failed.accept(new IOException(UNUSABLE_SNAPSHOT, e));
      }
      throw new IllegalStateException(UNUSABLE_SNAPSHOT, e);
    }
  }

  @Override
  public StoreState installSnapshot() {
    try {
      return replacement.install();
    } catch (IOException | RuntimeException e) {
      throw new StorageException(UNUSABLE_SNAPSHOT, e);
    }
  }
}
