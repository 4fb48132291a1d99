package io.metastore.tools.migrate;

import io.metastore.client.RemoteCluster;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorPhase;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.MirrorState;
import io.metastore.core.message.MirrorStatus;
import io.metastore.protocol.ToolCalls;
import java.io.IOException;

/**
 * The new cluster, which mirrors the source. Keeps the state from its last response. Belongs to one
 * thread.
 */
public final class Mirror {
  private final RemoteCluster cluster;
  private final long source;
  private MirrorStatus status = MirrorStatus.getDefaultInstance();

  private Mirror(RemoteCluster cluster, long source) {
    this.cluster = cluster;
    this.source = source;
  }

  /**
   * Asks a cluster for its state as a mirror.
   *
   * @param source id of the source's cluster
   */
  public static Mirror of(RemoteCluster cluster, long source)
      throws IOException, InterruptedException {
    Mirror mirror = new Mirror(cluster, source);
    mirror.refresh();
    MirrorState state = mirror.state();
    if (state.getPhase() != MirrorPhase.MIRROR_NONE && state.getSource() != source) {
      throw new MigrationException(
          "the new cluster has the data of the cluster "
              + Long.toHexString(state.getSource())
              + ", not of "
              + Long.toHexString(source)
              + "; migrate into another new cluster");
    }
    return mirror;
  }

  /** Reads the state again. */
  void refresh() throws IOException, InterruptedException {
    status = cluster.call(ToolCalls.MIRROR_CHANGE, MirrorCommand.getDefaultInstance());
  }

  /** Executes a command. After a lost response it is sent again, and executed once. */
  void change(MirrorCommand.Builder command) throws IOException, InterruptedException {
    long before = state().getCommands();
    status =
        cluster.call(ToolCalls.MIRROR_CHANGE, command.setSource(source).setAfter(before).build());
    if (state().getCommands() != before + 1) {
      throw new MigrationException(
          "another migration into the same cluster is running; end one of them");
    }
  }

  /** Adds a piece of history. */
  public void add(MirrorPiece.Builder piece) throws IOException, InterruptedException {
    change(MirrorCommand.newBuilder().setPiece(piece));
  }

  /** Returns the state after the last command. */
  MirrorState state() {
    return status.getState();
  }

  /** Returns the revision of the new cluster. */
  long revision() {
    return status.getHeader().getRevision();
  }

  /** Returns the compaction mark of the new cluster. */
  long compactedRevision() {
    return status.getCompactedRevision();
  }

  RemoteCluster cluster() {
    return cluster;
  }
}
