package io.metastore.defects;

import static io.metastore.defects.Messages.append;
import static io.metastore.defects.Messages.entry;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Defects in reads, and in the start and the end of a server. */
@Tag("nightly")
class ServerDefectsIT {
  @AutoClose private final Group group = new Group();

  @Test
  void aLeaderThatIsCutOffAnswersLinearizableReads() throws Exception {
    RaftServerConfigKeys.Read.setOption(
        group.settings, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    Server a = group.start("a", "abc");
    a.leadWith("b");
    // Twice, because the leader answers the first read before it records the confirmation.
    for (int i = 0; i < 2; i++) {
      assertTrue(a.await(a.submit(RaftClientRequest.readRequestType())).isSuccess());
    }
    a.peers.appends.clear();

    CompletableFuture<RaftClientReply> read = a.submit(RaftClientRequest.readRequestType());
    Defect.shownSoon(() -> read.isDone() && read.get().isSuccess(), "LeaderReads' own questions");
  }

  @Test
  void eachServerIsRegisteredInThePlatformsMBeanServer() throws Exception {
    Server a = group.start("a", "abc");
    ObjectName beans =
        new ObjectName("Ratis:group=" + a.division.getMemberId().getGroupId() + ",*");

    Defect.shown(
        !ManagementFactory.getPlatformMBeanServer().queryNames(beans, null).isEmpty(),
        "JmxRegister");
  }

  @Test
  void aThreadMeasuresPausesThatHaveNoConsequence() throws Exception {
    TimeDuration never = TimeDuration.valueOf(365, TimeUnit.DAYS);
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(group.settings, never);
    RaftServerConfigKeys.setCloseThreshold(group.settings, never);
    group.start("a", "abc");

    Defect.shown(!Threads.named("JvmPauseMonitor").isEmpty(), "PrivateAccess.stopPauseMonitor");
  }

  /** MetaStore relies on this one. A release that corrects it refuses our settings at the start. */
  @Test
  void theCheckOfTheWriteBufferOverflows() throws Exception {
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(
        group.settings, SizeInBytes.valueOf(Integer.MAX_VALUE - 8));
    assertThrows(Exception.class, () -> group.start("a", "abc"));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(
        group.settings, SizeInBytes.valueOf(Integer.MAX_VALUE));
    assertTrue(
        group.start("b", "abc").info().isAlive(), "RatisSettings.ANY_SIZE needs another way");
  }

  @Test
  void closingALogDeadlocksWithTheEvictionOfCachedEntries() throws Exception {
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(group.settings, SizeInBytes.valueOf(1));
    Server a = group.start("a", "abc");
    a.take(append("b", 1, entry(1, 0)));
    Thread eviction = a.threads("cacheEviction").getFirst();
    Field field = a.log().getClass().getDeclaredField("cacheEviction");
    field.setAccessible(true);
    AwaitToRun evictions = (AwaitToRun) field.get(a.log());

    Threads.Call<Boolean> close;
    // The lock is fair: the close gets it first.
    AutoCloseableLock reader = a.log().readLock();
    try (reader) {
      close =
          Threads.start(
              () -> {
                a.log().close();
                return true;
              });
      Threads.await("the close waits", () -> Threads.waitsIn(close.thread(), "writeLock"));
      Defect.shown(eviction.isAlive(), "LogWorkers.endEviction");
      Threads.await(
          "the eviction waits",
          () -> {
            // As after a new segment or a miss of the cache.
            evictions.signal();
            return Threads.waitsIn(eviction, "writeLock");
          });
    }
    Defect.shownSoon(
        () -> Threads.waitsIn(close.thread(), "join") && Threads.waitsIn(eviction, "writeLock"),
        "LogWorkers.endEviction");
    close.thread().interrupt();
    Threads.get(close.result());
  }
}
