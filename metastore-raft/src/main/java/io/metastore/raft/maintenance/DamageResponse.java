package io.metastore.raft.maintenance;

import io.metastore.api.storage.StorageException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.apply.StoreDamage;
import io.metastore.raft.disk.DiskSpace;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.snapshot.StoreRepair;
import io.metastore.raft.snapshot.StoreReplacement;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports damaged files, and has the store repaired (ADR 39). Most of a damaged store is still
 * readable, and no read returns wrong data. So the member serves until a complete copy takes the
 * store's place.
 *
 * <p>Belongs to the task of the {@link StoreGuard}.
 */
public final class DamageResponse {
  private static final Logger LOG = LoggerFactory.getLogger(DamageResponse.class);

  private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

  /** Damage that stays is reported again, so that the alert about it does not end. */
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(30);

  /** Watches that meet damage wait this long for a repair to become possible. */
  private static final Duration WATCH_PATIENCE = Duration.ofMinutes(1);

  private final String name;
  private final GuardedMember member;
  private final ReplaceableEngine engine;
  private final DivergenceCheck.Peers peers;
  private final StoreReplacement replacement;
  private final StoreRepair repair;
  private final Successors successors;

  private @Nullable StorageException reported;
  private long reportedNanos;

  /** Creates the response of a member. */
  public DamageResponse(
      String name,
      GuardedMember member,
      ReplaceableEngine engine,
      DivergenceCheck.Peers peers,
      StoreReplacement replacement,
      StoreRepair repair,
      Successors successors) {
    this.successors = successors;
    this.replacement = replacement;
    this.repair = repair;
    this.name = name;
    this.member = member;
    this.engine = engine;
    this.peers = peers;
    member.watches().expectRepair(true);
  }

  /**
   * Waits for a time, or until damage is found. Returns the damage if it is confirmed, and this
   * member follows an intact leader.
   */
  Optional<StorageException> await(Duration max) throws InterruptedException {
    StoreDamage damage = engine.damage();
    damage.awaitFinding(max);
    reportKnown();
    member.watches().expectRepair(damage.lasting().compareTo(WATCH_PATIENCE) < 0);
    if (!damage.isConfirmed()) {
      return Optional.empty();
    }
    if (member.log().status().isLeader()) {
      handOver();
    }
    ConsensusStatus status = member.log().status();
    boolean follows = status.hasLeader() && !status.isLeader() && isIntact(status.leaderId());
    return follows ? damage.known() : Optional.empty();
  }

  /** Tries to replace the store by a copy of the leader's. Returns true if it is replaced. */
  boolean repair() throws InterruptedException {
    Optional<PeerAddress> leader = member.ratis().target(member.log().status().leaderId());
    if (!hasRoom()) {
      var _ = replacement.freeRoom();
    }
    if (leader.isEmpty() || !hasRoom()) {
      return false;
    }
    member.watches().expectRepair(true);
    try {
      repair.run(leader.get(), engine.damage()::isConfirmed);
      return true;
    } catch (IOException e) {
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("name", name)
          .addLogOnly("because", FileErrors.describeRootCause(e))
          .log("store not replaced, the member goes on with it");
      return false;
    }
  }

  /** Returns true if the other voters have an intact majority, so that this member may stop. */
  boolean isDispensable() throws InterruptedException {
    long self = member.log().status().memberId();
    int lead = 0;
    for (Member voter : new RatisMembership(member.ratis()).voters()) {
      lead += voter.getID() != self && isIntact(voter.getID()) ? 1 : -1;
    }
    return lead > 0;
  }

  /** Returns true if the last damage has passed by itself. */
  boolean hasPassed() {
    return engine.damage().hasPassed();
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
        .asEvent()
        .addKeyValue("name", name)
        .addLogOnly("because", String.valueOf(damage.getMessage()))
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
    Set<Long> fit = successors.ofDamagedStore();
    // Unlike a client's move, this does not read the table of members, which may be the damaged
    // one.
    member
        .membership()
        .transferLeadership(ANSWER_MAX, fit::contains, "this member's store is damaged");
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
