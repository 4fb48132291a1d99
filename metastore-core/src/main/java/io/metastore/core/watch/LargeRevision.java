package io.metastore.core.watch;

import io.metastore.core.message.Event;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.mvcc.ChangeLog;
import io.metastore.core.mvcc.KeyEvent;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Revision whose events for one watcher do not fit in memory. It keeps their place in the stream's
 * outbox. When it is the first there and the client is ready, the catch-up thread reads the next
 * fragment. No other response comes between two fragments, because etcd's client would lose it.
 *
 * <p>It holds no view, so a slow client keeps no files. A compaction ends its watcher instead.
 *
 * <p>Guarded by the stream's lock, except that the catch-up thread owns it from {@link #request} to
 * the end of {@link #read}.
 */
final class LargeRevision implements Outgoing, CatchUp.Work {
  private final Watcher watch;
  private Revision next;
  private Outgoing.@Nullable Fragment fragment;
  private long compactedRevision;
  private volatile boolean reading;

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

  /** Returns true while the catch-up thread owns this object. */
  boolean isReading() {
    return reading;
  }

  /** Returns the compaction mark that the last read has seen. */
  long compactedRevision() {
    return compactedRevision;
  }

  /** Has the next fragment read. */
  void request(CatchUp reader) {
    reading = true;
    reader.add(this);
  }

  /**
   * Reads the next fragment, unless it is compacted or would have to wait, and wakes the stream.
   */
  void read(PublishedView view, int bytesMax) {
    compactedRevision = view.compactedRevision();
    if (revision() >= compactedRevision && watch.stream().isReady()) {
      fragment = nextFragment(view, bytesMax);
    }
    reading = false;
    watch.stream().ready();
  }

  private Outgoing.Fragment nextFragment(PublishedView view, int bytesMax) {
    List<Event> events = new ArrayList<>();
    long bytes = 0;
    try (ChangeLog log = ChangeLog.open(view, next)) {
      for (KeyEvent event = log.next();
          event != null && event.revision().main() == revision();
          event = log.next()) {
        if (watch.passes(event) && watch.covers(event.key())) {
          Event message = event.message(watch.wantsPrevious());
          bytes += Matching.heapBytes(message);
          if (bytes > bytesMax && !events.isEmpty()) {
            next = event.revision();
            return new Outgoing.Fragment(watch.id(), view.revisionToRead(), events, false);
          }
          events.add(message);
        }
      }
    }
    return new Outgoing.Fragment(watch.id(), view.revisionToRead(), events, true);
  }

  /** Takes the fragment that was read; null if there is none. */
  Outgoing.@Nullable Fragment take() {
    Outgoing.Fragment taken = fragment;
    fragment = null;
    return taken;
  }

  @Override
  public void send(WatchHub hub, Consumer<WatchResponse> to) {
    throw new IllegalStateException("revision " + revision() + " must be sent in fragments");
  }
}
