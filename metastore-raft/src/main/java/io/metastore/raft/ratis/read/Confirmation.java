package io.metastore.raft.ratis.read;

import io.metastore.raft.ratis.peer.RatisIds;
import java.nio.ByteBuffer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Confirmation by a member that it knows of no later term than the leader's. A follower sends it
 * with its request for a read index, so that the leader need not ask it.
 *
 * @param member id of the member
 * @param term latest term that the member knew after the read had arrived
 */
public record Confirmation(long member, long term) {
  /** Returns the confirmation in the body of a request. */
  public static Confirmation parse(byte[] body) {
    ByteBuffer fields = ByteBuffer.wrap(body);
    return new Confirmation(fields.getLong(), fields.getLong());
  }

  /** Returns the body of a request. */
  public byte[] encoded() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(member).putLong(term).array();
  }

  RaftPeerId peer() {
    return RatisIds.peer(member);
  }
}
