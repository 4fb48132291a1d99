package io.metastore.raft.maintenance;

import io.metastore.core.message.DiskQuestion;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.disk.HandoverPause;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Planned transfer of the leadership from a slow disk (ADR 41), to one of the {@link Successors}.
 *
 * <p>A leader whose disk stalls is replaced by its followers.
 *
 * <p>Thread-safe; {@link #consider} belongs to the task of the {@link DiskGuard}.
 */
public final class DiskHandover {
  private static final Logger LOG = LoggerFactory.getLogger(DiskHandover.class);

  private final String name;
  private final HandoverMember member;
  private final Successors rule;

  // Written by the guard's task.
  private volatile HandoverPause pause;

  // Set while the member starts.
  private volatile BooleanSupplier slownessTolerated = () -> false;

  // Used by the guard's task only.
  private long askAgainNanos;

  /** Creates both sides of a member's handovers. */
  public DiskHandover(String name, HandoverMember member, Successors rule) {
    this.name = name;
    this.member = member;
    this.rule = rule;
    askAgainNanos = member.nanoTime();
    pause = HandoverPause.none(askAgainNanos);
  }

  /**
   * Hands this leader's leadership over if its disks call for that.
   *
   * @param limit time after which a disk stalls
   */
  void consider(Duration limit) throws InterruptedException {
    HandoverMember.Disks disks = member.disks();
    OptionalInt slowSpan = disks.logLooks().evidence();
    if (!disks.blocked()
        && slowSpan.isPresent()
        && !isPaused()
        && !slownessTolerated.getAsBoolean()
        && member.nanoTime() - askAgainNanos >= 0) {
      askAgainNanos = member.nanoTime() + limit.toNanos();
      int looks = slowSpan.getAsInt();
      Set<Long> successors = rule.ofSlowDisk(looks, disks.logLooks().among(looks));
      if (!successors.isEmpty()) {
        // Also if the transfer fails, because each attempt holds the writes up.
        pause = pause.next(member.nanoTime());
        LogLine.warn(LOG)
            .asEvent()
            .addKeyValue("name", name)
            .addKeyValue("path", disks.logPath())
            .log(
                "the disk of the log is much slower than those of the others, handing over the leadership");
        member.transfer(successors, limit);
      }
    }
  }

  /** Keeps the leadership despite a slow disk during work that would move with the leadership. */
  public void tolerateSlownessWhile(BooleanSupplier working) {
    slownessTolerated = working;
  }

  /** Returns true while this member takes part in no handover, except for a stall. */
  public boolean isPaused() {
    return !pause.isOver(member.nanoTime());
  }

  /** Answers whether this member can vote quickly, after a probe of its disk. Does not block. */
  public CompletableFuture<Boolean> answer(DiskQuestion question) {
    HandoverMember.Disks disks = member.disks();
    boolean fit =
        !disks.logStalls()
            && (question.getStalled() || !isPaused())
            && disks.logLooks().isMuchFaster(question.getLooks(), question.getSlowLooks());
    // A probe is needed because a follower writes nothing while its leader waits for a disk.
    return fit ? member.probe() : CompletableFuture.completedFuture(false);
  }
}
