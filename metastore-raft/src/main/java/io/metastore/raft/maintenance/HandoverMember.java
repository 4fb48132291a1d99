package io.metastore.raft.maintenance;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.disk.SlowLooks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The clock, the disks and the peers of a member, as its handovers use them. */
public interface HandoverMember {
  /**
   * State of the member's disks at the last look.
   *
   * @param blocked true while a call runs that stalls either disk
   */
  record Disks(boolean blocked, boolean logStalls, SlowLooks logLooks, Path logPath) {}

  long nanoTime();

  void pause(Duration time) throws InterruptedException;

  Disks disks();

  /** Writes to the disk of the log. Completes with false if that fails, or no vote is possible. */
  CompletableFuture<Boolean> probe();

  ConsensusStatus status();

  /** Returns the sets of voters in each of which an election needs a majority: two in a change. */
  List<Set<Long>> voters();

  /** Returns the match index of each other voter that answers this leader. */
  Map<Long, Long> answeringVoters();

  /**
   * Asks members, and returns the answers that come in time. This member itself answers only a
   * question about the disk, by a {@link #probe}.
   */
  Map<Long, PeerResponse> ask(Set<Long> members, PeerRequest request, Duration within)
      throws InterruptedException;

  /** Gives the leadership to one of some voters. Returns when one leads or the time has passed. */
  void transfer(Set<Long> successors, Duration within) throws InterruptedException;
}
