package io.metastore.raft.log;

import java.nio.ByteBuffer;

/**
 * Answer of a leader to a member with linearizable reads.
 *
 * @param index log index up to which the member must have applied the log before it reads
 * @param leased true if later reads may use the index, too; see {@link ReadLeases}
 */
public record ReadIndex(long index, boolean leased) {
  /** Returns the read index in the body of an answer. */
  public static ReadIndex parse(byte[] body) {
    ByteBuffer fields = ByteBuffer.wrap(body);
    return new ReadIndex(fields.getLong(), fields.get() != 0);
  }

  /** Returns the body of an answer, in a new array. */
  public byte[] encoded() {
    return ByteBuffer.allocate(Long.BYTES + 1).putLong(index).put((byte) (leased ? 1 : 0)).array();
  }
}
