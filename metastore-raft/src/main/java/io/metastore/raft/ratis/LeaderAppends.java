package io.metastore.raft.ratis;

import io.metastore.raft.log.RaftLog.Appended;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.transport.Frame;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.impl.LeaderLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Groups on their way into Ratis' log at the leader, until they are applied. Thread-safe. */
final class LeaderAppends {
  /** Largest group that a frame can bring to the followers, with room for its request. */
  private static final int GROUP_BYTES_MAX = Frame.BODY_BYTES_MAX - (64 << 10);

  private final RatisServer ratis;
  private final PublishedState state;
  // Members that apply entries in Ratis' own way need a client and a call that no other entry has.
  private final ByteString client = ClientId.randomId().toByteString();
  private final AtomicLong calls = new AtomicLong();

  LeaderAppends(RatisServer ratis, PublishedState state) {
    this.ratis = ratis;
    this.state = state;
  }

  /** Appends a group of entries to the log of this member. */
  Appended append(byte[] group) {
    if (group.length > GROUP_BYTES_MAX) {
      return Appended.refused(
          new IOException("an entry of " + group.length + " bytes is too large"));
    }
    try {
      LeaderLog.Position position =
          LeaderLog.append(
              ratis.division(),
              StateMachineLogEntryProto.newBuilder()
                  .setClientId(client)
                  .setCallId(calls.incrementAndGet())
                  .setLogData(UnsafeByteOperations.unsafeWrap(group))
                  .build());
      return position == null
          ? Appended.refused(notLeading())
          : new Appended(position.written(), applied(position));
    } catch (RuntimeException e) {
      return Appended.refused(new RetryableException("the log is not open", e));
    }
  }

  private CompletableFuture<Void> applied(LeaderLog.Position position) {
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    Predicate<PublishedState.State> leads = now -> now.leads() && now.term() == position.term();
    var unused =
        ratis
            .applied()
            .await(position.index())
            .whenComplete(
                (done, failure) -> {
                  // In a later term, another entry may have taken the position.
                  if (failure == null && leads.test(state.get())) {
                    outcome.complete(null);
                  } else {
                    outcome.completeExceptionally(notLeading());
                  }
                });
    state.failUnless(leads, outcome);
    return outcome;
  }

  private static RetryableException notLeading() {
    return new RetryableException("this member does not lead, or is not ready to", null);
  }
}
