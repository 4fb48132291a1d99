package io.metastore.raft.ratis;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.raft.log.Window;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.ratis.file.LogFiles;
import io.metastore.raft.ratis.rpc.PeerRpc;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Ratis' settings, with a reason for each value that is not the default. */
final class RatisSettings {
  /**
   * Ratis demands a write buffer of its limit for entries plus 8 bytes. Our {@code
   * BufferedWriteChannel} does not need that, and this value passes the check: the sum overflows.
   * See the last report in tests/ratis-defects/REPORTS.md.
   */
  private static final SizeInBytes ANY_SIZE = SizeInBytes.valueOf(Integer.MAX_VALUE);

  private static final Duration FIRST_ELECTION_ALONE = Duration.ofMillis(10);

  private static final TimeDuration NEVER = TimeDuration.valueOf(365, TimeUnit.DAYS);

  private RatisSettings() {}

  /**
   * Returns the settings of a node.
   *
   * @param alone true for the only member of a cluster, which becomes the leader without a delay
   */
  static RaftProperties of(NodeOptions options, Path logDirectory, boolean alone) {
    RaftProperties properties = new RaftProperties();
    storage(properties, logDirectory);
    segments(properties, new MemoryBudget(options.tuning().memoryBytes()));
    // If enabled, an entry counts as written before it is on the disk.
    RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, !options.member().log().synced());
    elections(properties, options, alone);
    snapshots(properties);

    PeerRpc.use(properties);
    return properties;
  }

  private static void storage(RaftProperties properties, Path directory) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
    RaftServerConfigKeys.setRemovedGroupsDir(properties, new File(directory.toFile(), "removed"));

    // If enabled, each commit writes a second entry with the commit index, a fifth of the latency.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // If enabled, entries wait for one another, which costs latency and throughput.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    // Entries are sent at once, because the proposer has batched them already.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    // A segment grows in steps, so that most writes do not change its length. They are small,
    // because
    // each term begins a segment, and the first write after an election waits for its first step.
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("256KB"));
    // An entry may come from a member, or an earlier run, that accepts larger requests. Ratis fails
    // on one that exceeds either limit. The windows of the write path bound the log's queue.
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, ANY_SIZE);
    RaftServerConfigKeys.Log.setQueueByteLimit(properties, ANY_SIZE);
    // At a full queue, a thread waits for the disk while it holds the log's lock.
    RaftServerConfigKeys.Log.setQueueElementLimit(properties, Integer.MAX_VALUE);
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(Window.BYTES_MAX));
    // The log is purged by whole segments, even if they have few entries.
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
  }

  // Written entries stay on the heap for followers. Ratis evicts whole segments, and only when it
  // begins a new one.
  private static void segments(RaftProperties properties, MemoryBudget memory) {
    long bytes = Math.max(memory.bytes(MemoryShare.LOG_CACHE) / 2, LogFiles.ROOM_BYTES);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(bytes));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 1);
  }

  private static void elections(RaftProperties properties, NodeOptions options, boolean alone) {
    TimeDuration timeout = millis(options.tuning().electionTimeout());
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, timeout);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, timeout.multiply(2));
    if (alone) {
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
          properties, TimeDuration.valueOf(1, TimeUnit.MILLISECONDS));
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(FIRST_ELECTION_ALONE));
    }
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, options.cluster().preVote());
    // A long pause of the process is by itself no reason to step down or stop. A leader steps down
    // when it misses its majority, or learns of its successor from the other members' replies.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
    RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
  }

  private static void snapshots(RaftProperties properties) {
    // The leader only notifies a follower that it needs a snapshot. The follower fetches the whole
    // store by itself, and serves reads from the old one meanwhile.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
  }

  private static TimeDuration millis(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}
