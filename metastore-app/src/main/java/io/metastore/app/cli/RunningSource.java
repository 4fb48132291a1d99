package io.metastore.app.cli;

import io.metastore.api.ConnectOptions;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.client.RemoteSnapshot;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Running member that {@code snapshot save} has chosen.
 *
 * @param doubt why the member may lack acknowledged writes; empty if a quorum confirms them
 */
record RunningSource(RemoteSnapshot snapshot, Optional<String> doubt) {
  /**
   * Chooses the first endpoint that is current. A member without a quorum can be saved too, because
   * it may have the last copy of the data. But it must be the only endpoint, because another member
   * may have more.
   *
   * @param err gets a line for each endpoint that is passed over
   */
  static RunningSource choose(ConnectOptions cluster, boolean ownFormat, PrintWriter err)
      throws IOException {
    List<String> doubts = new ArrayList<>();
    for (URI endpoint : cluster.endpoints()) {

      RemoteSnapshot snapshot = new RemoteSnapshot(cluster.only(endpoint), ownFormat);
      Optional<String> doubt =
          snapshot
              .awaitCurrent()
              .map(reason -> "%s is not known to be current (%s)".formatted(endpoint, reason));
      if (doubt.isEmpty() || cluster.endpoints().size() == 1) {
        doubts.forEach(passed -> err.println("metastore: " + passed + "; using " + endpoint));
        return new RunningSource(snapshot, doubt);
      }
      doubts.add(doubt.get());
    }
    throw new IOException(
        String.join("; ", doubts)
            + ". To save a member without a quorum, name only that member in --endpoints, and add --allow-stale");
  }

  /** Refuses the empty store of a member that may be behind. */
  void requireData(SnapshotFile sent) throws IOException {
    if (doubt.isPresent() && sent.contents().header().getRevision() <= 1) {
      throw new IOException(doubt.get() + ", and its store is empty; use another member");
    }
  }

  /** Warns if the member may be behind. */
  void warn(PrintWriter err) {
    doubt.ifPresent(
        why -> err.println("metastore: " + why + ": the snapshot may lack the newest writes"));
  }
}
