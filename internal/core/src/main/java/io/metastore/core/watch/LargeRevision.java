package io.metastore.core.watch;

import io.metastore.core.message.Event;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.mvcc.KeyEvent;
import io.metastore.core.mvcc.Prefetch;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Revision whose events for one watcher do not fit into a batch. It keeps their place in the
 * stream's outbox. When it is the first there and the client is ready, {@link Senders} reads and
 * sends the next fragment. No other response comes between two fragments, because etcd's client
 * would lose it.
 *
 * <p>It holds no view, so a slow client keeps no files. A compaction ends its watcher instead.
 *
 * <p>Belongs to the task that has the stream's turn.
 */
final class LargeRevision implements Outgoing {
  private final Watcher watch;
  private Revision next;
  private long compactedRevision;
  private boolean complete;

  LargeRevision(Watcher watch, long revision) {
    this.watch = watch;
    this.next = new Revision(revision, 0);
  }

  Watcher watch() {
    return watch;
  }

  long revision() {
    return next.main();
  }

  /** Returns true after the last fragment was read. */
  boolean isComplete() {
    return complete;
  }

  /** Returns the compaction mark that the last read has seen. */
  long compactedRevision() {
    return compactedRevision;
  }

  /**
   * Reads the next fragment; null if the revision is compacted, or its client cannot take it.
   *
   * @param wholeBytes size up to which a watcher that has not requested fragments gets only one
   */
  Outgoing.@Nullable Fragment read(
      PublishedView view, DiskReaders readers, long wholeBytes, int fragmentBytes) {
    compactedRevision = view.compactedRevision();
    if (revision() < compactedRevision) {
      return null;
    }
    if (next.sub() == 0 && !watch.fragments()) {
      Outgoing.Fragment whole = nextFragment(view, readers, wholeBytes);
      if (complete) {
        return whole;
      }
      next = new Revision(revision(), 0);
      if (!watch.stream().joinsFragments()) {
        // Every client knows this end: it reads the keys again, and watches from then on.
        compactedRevision = revision() + 1;
        return null;
      }
    }
    return nextFragment(view, readers, fragmentBytes);
  }

  private Outgoing.Fragment nextFragment(PublishedView view, DiskReaders readers, long bytesMax) {
    List<Event> events = new ArrayList<>();
    long bytes = 0;
    try (PrefetchingLog log = new PrefetchingLog(view, next, readers, this::addIfWanted)) {
      for (KeyEvent event = log.next();
          event != null && event.revision().main() == revision();
          event = log.next()) {
        if (isWanted(event)) {
          Event message = event.message(watch.wantsPrevious());
          bytes += Matching.heapBytes(message);
          if (bytes > bytesMax && !events.isEmpty()) {
            next = event.revision();
            return new Outgoing.Fragment(watch.id(), revision(), events, false);
          }
          events.add(message);
        }
      }
    }
    complete = true;
    return new Outgoing.Fragment(watch.id(), revision(), events, true);
  }

  private boolean isWanted(KeyEvent event) {
    return event.revision().main() == revision()
        && watch.passes(event)
        && watch.covers(event.key());
  }

  private void addIfWanted(KeyEvent event, Prefetch records) {
    if (isWanted(event)) {
      records.addEvent(event, watch.wantsPrevious());
    }
  }

  @Override
  public boolean exceeds(long bytes) {
    return true;
  }

  @Override
  public void send(WatchHub hub, Consumer<WatchResponse> to) {
    throw new IllegalStateException("revision " + revision() + " must be sent in fragments");
  }
}
