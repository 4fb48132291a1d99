package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import java.util.List;

/**
 * Cursor over a section of LOG. It starts before the first entry.
 *
 * <p>Belongs to one thread. Must be closed before the view that it reads.
 */
public final class LogCursor implements AutoCloseable {
  private final Revision from;
  private final Revision to;
  private final Cursor pages;
  private List<LogEntry> page = List.of();
  private int at = -1;

  /** Opens a cursor over the entries from one revision on, and before another. */
  public LogCursor(StorageView view, Revision from, Revision to) {
    this.from = from;
    this.to = to;
    pages = view.scan(Keyspace.LOG, KeyRange.from(from.encoded()), ScanDirection.FORWARD);
  }

  /** Moves to the next entry. Returns false if there is none. */
  public boolean next() {
    do {
      at++;
      while (at >= page.size()) {
        if (!pages.next()) {
          return false;
        }
        page = LogPage.decode(pages.value());
        at = 0;
      }
    } while (entry().revision().compareTo(from) < 0);
    return entry().revision().compareTo(to) < 0;
  }

  /** Returns the entry. */
  public LogEntry entry() {
    return page.get(at);
  }

  @Override
  public void close() {
    pages.close();
  }
}
