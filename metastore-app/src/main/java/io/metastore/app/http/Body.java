package io.metastore.app.http;

import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;

/**
 * Complete body of a request, or message of a WebSocket. It counts in the memory for bodies until
 * it is closed, so whoever keeps its bytes for later keeps it open. Thread-safe.
 */
public final class Body implements AutoCloseable {
  static final Body EMPTY = new Body(new byte[0], MemoryPool.of(0));

  private final byte[] bytes;
  private final Reservation memory;

  Body(byte[] bytes, MemoryPool pool) {
    this.bytes = bytes;
    this.memory = new Reservation(pool);
    memory.resize(bytes.length); // it was admitted while it arrived
  }

  /** Returns the bytes, which must not be changed. */
  public byte[] bytes() {
    return bytes;
  }

  /** Frees the memory. Closing twice is harmless. */
  @Override
  public void close() {
    memory.close();
  }
}
