package io.metastore.raft.ratis.election;

import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Field by which members speak of a leader whose disk stalls (ADR 41). Ratis ignores it. Stateless.
 *
 * <pre>
 *   in           means
 *   a heartbeat  the leader's disk stalls
 *   a pre-vote   grant it only after a probe of the log's disk
 * </pre>
 */
public final class StallMark {
  private static final int NUMBER = 1002;

  public static final UnknownFieldSet FIELD =
      UnknownFieldSet.newBuilder()
          .addField(NUMBER, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  private StallMark() {}

  public static boolean isIn(Message message) {
    return message.getUnknownFields().hasField(NUMBER);
  }
}
