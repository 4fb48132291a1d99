package io.metastore.raft.log;

import java.nio.ByteBuffer;

/**
 * Answer of a leader to a member with linearizable reads.
 *
 * @param index log index up to which the member must have applied the log before it reads
 */
public record ReadIndex(long index) {
  /** Returns the read index in the body of an answer. */
  public static ReadIndex parse(byte[] body) {
    return new ReadIndex(ByteBuffer.wrap(body).getLong());
  }

  /** Returns the body of an answer, in a new array. */
  public byte[] encoded() {
    return ByteBuffer.allocate(Long.BYTES).putLong(index).array();
  }
}
