package io.metastore.raft.ratis.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.raft.ratis.LoneFollower;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries that a sender reads between Ratis' append of a configuration and its use. */
class SendLimitTest {
  @TempDir private Path temp;

  @Test
  void aChangeIsNotSentBeforeItsConfigurationIsInUse() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      LogEntryProto.Builder change = member.configuration(1, 5, 1, 2).toBuilder();
      change
          .getConfigurationEntryBuilder()
          .addAllOldPeers(
              member.configuration(1, 0, 1, 2, 3).getConfigurationEntry().getPeersList());
      // The limit asks this sender only for its server.
      LogAppender sender =
          (LogAppender)
              Proxy.newProxyInstance(
                  LogAppender.class.getClassLoader(),
                  new Class<?>[] {LogAppender.class},
                  (proxy, method, arguments) -> member.division());
      List<LogEntryProto> entries = List.of(LoneFollower.entry(1, 4), change.build());
      assertEquals(4, new SendLimit(sender, new EntrySenders()).lastOf(entries));
    }
  }
}
