package io.metastore.core.watch;

import io.metastore.core.mvcc.ChangeLog;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.mvcc.KeyEvent;
import io.metastore.core.mvcc.Prefetch;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.Revision;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reader of the history for watchers. While the disk is slow, it looks ahead and prefetches the
 * records of the wanted events (ADR 71). The distance doubles with each step, so a caller that
 * stops early has used at least half of them.
 *
 * <p>Belongs to one thread, which holds the view.
 */
final class PrefetchingLog implements AutoCloseable {
  private static final int EVENTS_MAX = 1024;
  private static final int KEY_BYTES_MAX = 1 << 20;

  private final PublishedView view;
  private final ChangeLog log;
  private final DiskReaders readers;
  private final BiConsumer<KeyEvent, Prefetch> addIfWanted;
  private final Deque<KeyEvent> ahead = new ArrayDeque<>();
  private int distance = 1;

  /** Opens the history from a change on, which is not below the compaction mark. */
  PrefetchingLog(
      PublishedView view,
      Revision from,
      DiskReaders readers,
      BiConsumer<KeyEvent, Prefetch> addIfWanted) {
    this.view = view;
    this.log = ChangeLog.open(view, from);
    this.readers = readers;
    this.addIfWanted = addIfWanted;
  }

  /** Opens the history from a revision on, for the subscribers of an index. */
  static PrefetchingLog open(
      PublishedView view, long from, DiskReaders readers, SubscriberIndex index) {
    return new PrefetchingLog(
        view,
        new Revision(from, 0),
        readers,
        (event, records) -> {
          List<Subscriber> wanting = new ArrayList<>();
          index.match(event.key(), wanting::add);
          wanting.removeIf(subscriber -> !subscriber.wants(event));
          if (!wanting.isEmpty()) {
            records.addEvent(event, wanting.stream().anyMatch(Subscriber::wantsPrevious));
          }
        });
  }

  /** Returns the next event; null after the last one of the view's revision. */
  @Nullable KeyEvent next() {
    if (ahead.isEmpty() && readers.areNeeded()) {
      lookAhead();
    }
    return ahead.isEmpty() ? log.next() : ahead.remove();
  }

  private void lookAhead() {
    Prefetch records = readers.forReader(view.view());
    long keyBytes = 0;
    while (ahead.size() < distance && keyBytes < KEY_BYTES_MAX) {
      KeyEvent event = log.next();
      if (event == null) {
        break;
      }
      ahead.add(event);
      keyBytes += event.key().length;
      addIfWanted.accept(event, records);
    }
    records.run();
    distance = Math.min(2 * distance, EVENTS_MAX);
  }

  @Override
  public void close() {
    log.close();
  }
}
