package io.metastore.app.http;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limit for the large bodies and WebSocket messages of all connections that have partly arrived, or
 * wait for their turn. A second instance limits the open requests over HTTP/2. Thread-safe.
 */
final class InputMemory {
  /** Smaller ones are not counted. */
  private static final int LARGE_BYTES_MIN = 64 << 10;

  private final AtomicLong bytes = new AtomicLong();
  private final long bytesMax;

  InputMemory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Returns an empty share. */
  Share share() {
    return new Share();
  }

  /** Memory of one body or message at a time. It belongs to an event loop. */
  final class Share {
    private long counted;

    /** Replaces the counted size. Returns false if it has grown, and the limit is exceeded. */
    boolean resize(long size) {
      long more = (size >= LARGE_BYTES_MIN ? size : 0) - counted;
      counted += more;
      return more == 0 || bytes.addAndGet(more) <= bytesMax || more < 0;
    }

    /** Returns true if no other share has any memory. */
    boolean isAlone() {
      return bytes.get() == counted;
    }

    void clear() {
      resize(0);
    }
  }
}
