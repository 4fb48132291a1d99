package io.metastore.core.apply;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Committed position of the log, on its way to the apply thread.
 *
 * @param index log index
 * @param term Raft term in which the entries were proposed
 * @param entries encoded {@link io.metastore.core.message.Entry entries} of one or more members.
 *     The buffers must not be changed
 */
public record Commit(long index, long term, List<ByteBuffer> entries) {
  /** Returns the size of the entries in bytes. */
  public long bytes() {
    // A loop, like others on the path of a write: a stream costs more than its few elements.
    long bytes = 0;
    for (ByteBuffer entry : entries) {
      bytes += entry.remaining();
    }
    return bytes;
  }

  /** Returns when the leader appended the position, in microseconds since 1970; 0 if unknown. */
  public long timeMicros() {
    return entries.isEmpty() ? 0 : EntryCodec.timeMicros(entries.getFirst());
  }
}
