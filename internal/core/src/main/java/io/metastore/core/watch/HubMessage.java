package io.metastore.core.watch;

import io.metastore.core.mvcc.Change;
import java.util.List;

/** Message to the hub's thread. */
sealed interface HubMessage {
  /** Publication of a drain, with all changes from one revision through another. */
  record Published(long from, long through, List<Change> changes, long bytes)
      implements HubMessage {}

  /**
   * Request to sync a lagging watcher.
   *
   * @param published the newest published revision at that time
   */
  record SyncRequested(Watcher watch, long published) implements HubMessage {}

  /** End of a watcher. */
  record WatcherEnded(Watcher watch) implements HubMessage {}

  /** End of a stream. */
  record StreamClosed(BufferedStream stream, List<Watcher> watches) implements HubMessage {}

  /** Readiness of a stream for events, after its watchers were parked. */
  record Resumed(BufferedStream stream, long published) implements HubMessage {}

  /** Backlog of a stream: responses wait, and the receiver is not ready. */
  record Backlogged(BufferedStream stream, long sent) implements HubMessage {}

  /** Request of a client for one notice of progress. */
  record ProgressRequested(BufferedStream stream) implements HubMessage {}

  /** Request to end a stream whose client will continue on another one. */
  record HandoverRequested(BufferedStream stream, boolean silent) implements HubMessage {}

  /** Request for periodic notices of progress, by the first watcher of a stream that wants them. */
  record ProgressWanted(BufferedStream stream) implements HubMessage {}
}
