package io.metastore.raft.ratis.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.ratis.rpc.PeerServer;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotNoticesTest {
  private static final Optional<TermIndex> FIRST = Optional.of(TermIndex.valueOf(1, 10));

  /** What Ratis concludes from the follower's next index. */
  private Optional<TermIndex> needed = FIRST;

  /** The follower's next index. The leader has no entry before it. */
  private long next;

  /**
   * A follower that installs a snapshot refuses entries, and names the end of its old log. Ratis
   * may then see no need for a snapshot, but only a notice ends the installation.
   */
  @Test
  void aNoticeIsRepeatedUntilTheFollowerHasInstalledTheSnapshot(@TempDir Path temp)
      throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      PeerServer peers = (PeerServer) member.division().getRaftServer().getServerRpc();
      SnapshotNotices notices =
          new SnapshotNotices(stub(LogAppender.class), peers, 1, Nodes.TIMEOUT);
      assertEquals(FIRST, notices.due());
      needed = Optional.empty();

      notices.failed();
      assertEquals(FIRST, notices.due());
      notices.record(reply(InstallSnapshotResult.IN_PROGRESS));
      assertEquals(FIRST, notices.due());
      notices.record(reply(InstallSnapshotResult.SNAPSHOT_INSTALLED));
      assertEquals(Optional.empty(), notices.due());
    }
  }

  /** Without a previous entry, only a fresh answer shows that the entries fit the follower. */
  @Test
  void aFollowerAtTheStartOfTheLogGetsANoticeUnlessItHasJustAnsweredOne(@TempDir Path temp)
      throws Exception {
    needed = Optional.empty();
    next = 10;
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      PeerServer peers = (PeerServer) member.division().getRaftServer().getServerRpc();
      SnapshotNotices notices =
          new SnapshotNotices(stub(LogAppender.class), peers, 1, Nodes.TIMEOUT);
      assertEquals(FIRST, notices.due());
      notices.record(reply(InstallSnapshotResult.ALREADY_INSTALLED));
      assertEquals(Optional.empty(), notices.due());
      notices.failed();
      assertEquals(FIRST, notices.due());
    }
  }

  private static InstallSnapshotReplyProto reply(InstallSnapshotResult result) {
    return InstallSnapshotReplyProto.newBuilder().setResult(result).setSnapshotIndex(12).build();
  }

  /** Returns a part of Ratis' leader that ignores all updates. */
  private <T> T stub(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getFollower" -> stub(FollowerInfo.class);
                  case "getLeaderState" -> stub(LeaderState.class);
                  case "getRaftLog" -> stub(RaftLog.class);
                  case "getTermIndex" -> FIRST.orElseThrow();
                  case "getNextIndex" -> next;
                  case "shouldNotifyToInstallSnapshot" -> needed.orElse(null);
                  default -> null;
                }));
  }
}
