package io.metastore.backup.bolt;

import java.io.IOException;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Pages of a bbolt file, which are made while they are read. Belongs to one thread at a time. */
public final class BoltFilePages {

  private final long size;
  private final PageSequence pages;
  private final Queue<byte[]> ready;

  BoltFilePages(long size, PageSequence pages, Queue<byte[]> ready) {
    this.size = size;
    this.pages = pages;
    this.ready = ready;
  }

  /** Returns the size of the whole file in bytes. */
  public long size() {
    return size;
  }

  /** Returns the next page; null after the last one. */
  public byte @Nullable [] next() throws IOException {
    while (ready.isEmpty() && pages.advance()) {
      // Most entries complete no page.
    }
    return ready.poll();
  }
}
