package io.metastore.store.memory;

import io.metastore.api.storage.Cursor;
import org.jspecify.annotations.Nullable;

/** Cursor over a range of a {@link MemoryView}. Not thread-safe. */
final class MemoryCursor implements Cursor {
  private final MemoryView view;
  private @Nullable TreeCursor scan;
  private boolean atEntry;

  MemoryCursor(MemoryView view, TreeCursor scan) {
    this.view = view;
    this.scan = scan;
  }

  @Override
  public boolean next() {
    TreeCursor open = scan;
    if (open == null) {
      throw new IllegalStateException("storage cursor is closed");
    }
    var _ = view.contents();
    atEntry = open.next();
    return atEntry;
  }

  @Override
  public byte[] key() {
    return entry().key();
  }

  @Override
  public byte[] value() {
    return entry().value();
  }

  private TreeCursor entry() {
    TreeCursor open = scan;
    if (open == null || !atEntry) {
      throw new IllegalStateException("storage cursor is at no entry");
    }
    return open;
  }

  @Override
  public void close() {
    scan = null;
    atEntry = false;
  }
}
