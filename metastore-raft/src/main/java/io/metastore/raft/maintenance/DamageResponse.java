package io.metastore.raft.maintenance;

import io.metastore.api.storage.StorageException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.disk.DiskSpace;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.ratis.RatisMembership;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports damaged files, and decides when the member gives up its store (ADR 89). Most of a damaged
 * store is still readable, and no read returns wrong data. So the member serves until it follows a
 * leader with an intact store, and has room for a copy.
 *
 * <p>Belongs to the task of the {@link StoreGuard}.
 */
public final class DamageResponse {
  private static final Logger LOG = LoggerFactory.getLogger(DamageResponse.class);

  private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

  /** Damage that stays is reported again, so that the alert about it does not end. */
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(30);

  /** A voter must have all but so many entries to get the leadership. */
  private static final int LAG_ENTRIES_MAX = 1000;

  private final String name;
  private final GuardedMember member;
  private final ReplaceableEngine engine;
  private final DivergenceCheck.Peers peers;

  private @Nullable StorageException reported;
  private long reportedNanos;

  /** Creates the response of a member. */
  public DamageResponse(
      String name, GuardedMember member, ReplaceableEngine engine, DivergenceCheck.Peers peers) {
    this.name = name;
    this.member = member;
    this.engine = engine;
    this.peers = peers;
  }

  /** Waits for a time, or until damage is found. Returns the damage if the store must go now. */
  Optional<StorageException> await(Duration max) throws InterruptedException {
    engine.damage().awaitFinding(max);
    Optional<StorageException> damage = engine.damage().known();
    if (damage.isEmpty()) {
      return damage;
    }
    report(damage.get());
    if (member.log().status().isLeader()) {
      handOver();
    }
    ConsensusStatus status = member.log().status();
    boolean replaceable =
        status.hasLeader() && !status.isLeader() && hasRoom() && isIntact(status.leaderId());
    return replaceable ? engine.damage().known() : Optional.empty();
  }

  /** Reports the damage, if there is any. */
  void reportKnown() {
    engine.damage().known().ifPresent(this::report);
  }

  private void report(StorageException damage) {
    long now = System.nanoTime();
    if (damage.equals(reported) && now - reportedNanos < REPORT_INTERVAL.toNanos()) {
      return;
    }
    reported = damage;
    reportedNanos = now;
    LogLine.error(LOG)
        .addKeyValue("name", name)
        .addKeyValue("because", String.valueOf(damage.getMessage()))
        .addKeyValue("room-for-a-copy", hasRoom())
        .log(
            "the store of this member is damaged; it stays until an intact member can send a copy");
    member.metrics().storesDiffer();
  }

  private boolean hasRoom() {
    long storeBytes = engine.sizes().totalBytes();
    DiskSpace disk = DiskSpace.of(member.disks().store(), storeBytes);
    return disk.totalBytes() == 0 || disk.freeBytes() > storeBytes + disk.reserveBytes();
  }

  private void handOver() throws InterruptedException {
    ConsensusStatus status = member.log().status();
    long indexMin = Math.max(1, status.committedIndex() - LAG_ENTRIES_MAX);
    Map<Long, Long> matched = member.ratis().followers().matchIndex();
    for (Member other : new RatisMembership(member.ratis()).configuration().members()) {
      long id = other.getID();
      if (!other.getIsLearner() && matched.getOrDefault(id, -1L) >= indexMin && isIntact(id)) {
        try {
          MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(id).build();
          member.membership().facade().moveLeader(move, ANSWER_MAX).get();
          return;
        } catch (ExecutionException e) {
          LOG.debug("leadership not moved, trying again", e);
        }
      }
    }
  }

  private boolean isIntact(long other) throws InterruptedException {
    PeerRequest.Builder question =
        PeerRequest.newBuilder().setStatus(PeerNothing.getDefaultInstance());
    try {
      MemberReport report = peers.ask(other, question, ANSWER_MAX).get().getReport();
      return !report.getCorrupt() && !report.getDamaged();
    } catch (ExecutionException noAnswer) {
      return false;
    }
  }
}
