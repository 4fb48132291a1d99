package io.metastore.defects;

import static io.metastore.defects.Messages.append;
import static io.metastore.defects.Messages.configuration;
import static io.metastore.defects.Messages.entry;

import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Defects by which one member is taken for another one, or for what it was before. */
@Tag("nightly")
class IdentityDefectsIT {
  @AutoClose private final Group group = new Group();

  @Test
  void aRequestForAnotherMemberIsExecuted() throws Exception {
    Server a = group.start("a", "abc");
    var request = append("b", 1, entry(1, 0));
    request.getServerRequestBuilder().setReplyId(ByteString.copyFromUtf8("c"));

    Threads.Call<AppendResult> call = Threads.start(() -> a.answer(request));
    Threads.await("the request has ended", call.result()::isDone);
    Defect.shown(a.log().getNextIndex() == 1, "PeerGate's check of the addressee");
  }

  /** One voter of three has the entry. */
  @Test
  void aReplyOfAnotherMemberCountsForTheMajority() throws Exception {
    Server a = group.start("a", "abc");
    a.leadWith("b");
    a.peers.appends.put(
        "b",
        request -> {
          AppendEntriesReplyProto.Builder reply = Peers.confirm(request).toBuilder();
          reply.getServerReplyBuilder().setReplyId(ByteString.copyFromUtf8("x"));
          return reply.build();
        });
    CompletableFuture<RaftClientReply> write = a.submit(RaftClientRequest.writeRequestType());

    Defect.shownSoon(
        () -> {
          a.beat();
          return write.isDone() && write.get().isSuccess();
        },
        "PeerGate's check of who answers");
  }

  /**
   * A candidate ignores the votes of empty logs only if it knows of a commit. Without log metadata
   * and a snapshot, it knows of none after a restart.
   */
  @Test
  void aMemberThatHasLostItsFilesHelpsToElectALeaderWithoutACommittedEntry() throws Exception {
    Server a = group.start("a", "abc");
    Server b = group.start("b", "abc");
    LogEntryProto first = configuration(1, 0, "abc");
    a.take(append("c", 1, first).setLeaderCommit(0));
    b.take(append("c", 1, first, entry(1, 1)).setLeaderCommit(1));
    a.close();
    b.close();
    group.erase("b");

    Server restarted = group.start("a", "abc");
    restarted.peers.votes.put("b", group.start("b", "abc").raft::requestVote);
    restarted.timeOut();
    Defect.shownSoon(restarted.info()::isLeader, "the package raft.incarnation");
  }
}
