package io.metastore.client;

import io.metastore.core.message.Event;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Point in the store's history at which the next stream of a watch starts. Not thread-safe. */
final class WatchPosition {
  /** Time between the progress requests that keep a quiet watch ahead of compactions. */
  static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private long startRevision;
  private ResponseHeader newest = ResponseHeader.getDefaultInstance();
  // Revision and time of the last progress, if the stream has brought nothing since; otherwise 0.
  private long quietRevision;
  private long quietNanos;

  WatchPosition(long startRevision) {
    this.startRevision = startRevision;
  }

  WatchPosition copy() {
    WatchPosition copy = new WatchPosition(startRevision);
    copy.newest = newest;
    return copy;
  }

  long startRevision() {
    return startRevision;
  }

  /** Drops the events before a revision. Returns empty if the response had only such events. */
  static Optional<WatchResponse> withoutEventsBefore(long revision, WatchResponse response) {
    if (response.getEventsCount() == 0
        || response.getEvents(0).getKv().getModRevision() >= revision) {
      return Optional.of(response);
    }
    List<Event> later =
        response.getEventsList().stream()
            .filter(event -> event.getKv().getModRevision() >= revision)
            .toList();
    return later.isEmpty()
        ? Optional.empty()
        : Optional.of(response.toBuilder().clearEvents().addAllEvents(later).build());
  }

  /** Moves to the first revision that the reader lacks, even if progress has overtaken it. */
  void continueAt(long revision) {
    startRevision = revision;
  }

  /** Moves past a response that the watch delivers. */
  void advance(WatchResponse response) {
    quietRevision = 0;
    see(response.getHeader());
    if (response.getEventsCount() > 0) {
      continueAt(response.getEventsList().getLast().getKv().getModRevision() + 1);
    } else if (!response.getCreated() || startRevision == 0) {
      // A progress notification, or the creation of a watch without a start revision.
      pass(response.getHeader().getRevision());
    }
  }

  /**
   * Takes the answer to a periodic progress request. In older releases of etcd it can overtake
   * events, so it counts only when the next answer follows, seconds later, without an event
   * between.
   */
  void progress(ResponseHeader header, long nowNanos) {
    see(header);
    if (quietRevision > 0) {
      if (nowNanos - quietNanos <= PROGRESS_INTERVAL.toNanos() / 2) {
        // Another watch of the stream has asked.
        return;
      }
      pass(quietRevision);
    }
    quietRevision = header.getRevision();
    quietNanos = nowNanos;
  }

  private void see(ResponseHeader header) {
    if (header.getRevision() > newest.getRevision()) {
      newest = header;
    }
  }

  private void pass(long revision) {
    // The progress of a member that lags may be behind this watch.
    startRevision = Math.max(startRevision, revision + 1);
  }

  /** Returns the cluster that the position belongs to; 0 if it is unknown. */
  long clusterId() {
    return newest.getClusterId();
  }

  /**
   * Returns true if a watch was created in another cluster, unless that one has all the revisions
   * that this watch has heard of. A proxy may send no id.
   */
  boolean isForeign(WatchResponse created) {
    long id = created.getHeader().getClusterId();
    return clusterId() != 0
        && id != 0
        && id != clusterId()
        && created.getMetastoreSharedRevision() < Math.max(newest.getRevision(), startRevision - 1);
  }

  /** Returns true if the watch has seen a higher revision than that of a header. */
  boolean isAheadOf(ResponseHeader header) {
    return header.getRevision() < newest.getRevision();
  }

  /** Describes the step to a header, for the log. */
  String describe(ResponseHeader now) {
    return "cluster %x at revision %d is now cluster %x at revision %d"
        .formatted(
            newest.getClusterId(), newest.getRevision(), now.getClusterId(), now.getRevision());
  }
}
