package io.metastore.raft.lifecycle;

import io.metastore.raft.options.TuningOptions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows about the age of its store, and so which calls it can answer: see {@link
 * #meets}. Immutable; each event returns the next state.
 *
 * <p>The evidence is the read barrier. When one has passed, the store has everything that was
 * committed when that barrier began. Log indexes would not do: a member that is cut off, or follows
 * a deposed leader, does not know the cluster's index.
 *
 * @param sinceNanos time of the start, or of the last request for a snapshot
 * @param blockedNanos since when barriers have waited although a leader is known; null after one
 *     has passed
 */
public record ReadinessState(
    Member member,
    Stage stage,
    long sinceNanos,
    LastBarrier last,
    @Nullable Long blockedNanos,
    OwnStore own) {
  /** Time within which a barrier is prompt, unless the election timeout is longer. */
  private static final Duration PROMPT = Duration.ofSeconds(1);

  /** Limits the time by which a token can outlive its TTL on a member that lags. */
  private static final int BARRIERS_PER_TOKEN_TTL = 60;

  /** Limits the time until a member notices that it cannot serve. */
  private static final Duration BARRIER_INTERVAL_MAX = Duration.ofSeconds(5);

  /** What a call needs. Clients need the first, and a program that embeds the member the others. */
  public enum Need {
    /** Users and roles. An older store may lack the entry that switched authentication on. */
    AUTHORISATION,
    /** A store that is older than neither the member's join nor its last run. */
    SERIALIZABLE_READ,
    /** A way to the leader, for writes and linearizable reads. */
    LEADER,
    /**
     * A recent revision at which a watch can begin. With a leader, the store must not lag. Without
     * one, the store must have caught up before, or its member must expect no leader.
     */
    WATCH_FROM_NOW
  }

  enum Stage {
    /** No barrier has passed yet. */
    STARTING,
    /** The member has asked for a snapshot, and no barrier that began after that has passed. */
    OUTDATED,
    /** The store is current, but may be seconds behind until a barrier passes promptly. */
    CATCHING_UP,
    /** A slow barrier does not end this stage, or a heavy load would make all members unready. */
    IN_STEP
  }

  /** The member's settings, and the two facts that each question reads anew. */
  record Member(
      boolean replica, TuningOptions tuning, BooleanSupplier leaderKnown, LongSupplier nanoTime) {}

  /**
   * Newest barrier that has passed.
   *
   * @param beganNanos the member's start if no such barrier exists
   * @param farBehind true if a replica remained far behind after it
   */
  record LastBarrier(boolean exists, long beganNanos, boolean farBehind) {}

  /**
   * What {@link Startup} has found out without a leader. It counts only until a barrier passes.
   *
   * @param readable the store is older than neither the member's join nor its last run
   * @param alone the member expects no leader
   * @param complete the member knows as much as one that kept running and was cut off
   */
  record OwnStore(boolean readable, boolean alone, boolean complete) {}

  static ReadinessState starting(Member member) {
    long now = member.nanoTime().getAsLong();
    var none = new LastBarrier(false, now, false);
    var unknown = new OwnStore(false, false, false);
    return new ReadinessState(member, Stage.STARTING, now, none, null, unknown);
  }

  /** Returns true if the member can answer a call with this need. */
  public boolean meets(Need need) {
    return switch (need) {
      case AUTHORISATION ->
          isCurrent() || (stage == Stage.STARTING && own.complete() && !hasLeader());
      case SERIALIZABLE_READ -> last.exists() || own.readable();
      case LEADER -> isCurrent() && !isCutOff();
      case WATCH_FROM_NOW ->
          hasLeader()
              ? isCurrent() && !isFarBehind()
              : last.exists() || (own.readable() && own.alone());
    };
  }

  /**
   * Returns true if a barrier has passed that began after the start, and after the last request for
   * a snapshot. A store remains current without a majority, as in etcd.
   */
  public boolean isCurrent() {
    return stage == Stage.CATCHING_UP || stage == Stage.IN_STEP;
  }

  /** Returns false after the start, a snapshot or a failed barrier, until a barrier is prompt. */
  public boolean isInStep() {
    return stage == Stage.IN_STEP;
  }

  /**
   * Returns true for a replica whose lag has exceeded half the request timeout, until a barrier
   * passes within one election timeout. With the defaults and barriers of 3 s, the lag swings
   * between 1 s and 4 s around the limit of 3.5 s, but the result does not.
   */
  public boolean isFarBehind() {
    return member.replica() && (last.farBehind() || lagNanos() > lagMaxNanos());
  }

  /** Returns true for a replica that refuses the calls that would wait for a leader in vain. */
  public boolean isCutOff() {
    return isFarBehind() && !hasLeader();
  }

  /** Returns true if the member knows a leader, but cannot reach it or keep up with it. */
  public boolean isLagging() {
    long limit = Math.max(lagMaxNanos(), member.tuning().leaderMissedWithin().toNanos());
    return (isFarBehind() || (blockedNanos != null && now() - blockedNanos > limit)) && hasLeader();
  }

  /** Returns the lag of a replica, and zero for other members. */
  public Duration replicaLag() {
    return Duration.ofNanos(member.replica() ? lagNanos() : 0);
  }

  /**
   * Returns how long ago an entry that is applied now may have been committed; {@code
   * Long.MAX_VALUE} if that is unknown. This limits the age of its tokens without comparing clocks.
   */
  public long entryAgeNanos() {
    return last.exists() ? lagNanos() : Long.MAX_VALUE;
  }

  /** Two intervals do not count, so that the lag is 0 on a member that keeps up. */
  private long lagNanos() {
    return Math.max(0, now() - last.beganNanos() - 2 * intervalNanos());
  }

  private long lagMaxNanos() {
    return member.tuning().requestTimeout().toNanos() / 2;
  }

  /** Returns the time from one barrier to the next. */
  long intervalNanos() {
    long election = member.tuning().electionTimeout().toNanos();
    if (member.replica()) {
      return election;
    }
    long share = TimeUnit.NANOSECONDS.convert(member.tuning().tokenTtl()) / BARRIERS_PER_TOKEN_TTL;
    return Math.max(election, Math.min(share, BARRIER_INTERVAL_MAX.toNanos()));
  }

  boolean hasLeader() {
    return member.leaderKnown().getAsBoolean();
  }

  private long now() {
    return member.nanoTime().getAsLong();
  }

  ReadinessState barrierWaits() {
    return blockedNanos != null && hasLeader()
        ? this
        : new ReadinessState(member, stage, sinceNanos, last, now(), own);
  }

  ReadinessState barrierPassed(long beganNanos) {
    long took = now() - beganNanos;
    boolean slow = took > member.tuning().electionTimeout().toNanos();
    Stage next = stage;
    if (!isInStep() && beganNanos - sinceNanos >= 0) {
      next = slow && took > PROMPT.toNanos() ? Stage.CATCHING_UP : Stage.IN_STEP;
    }
    boolean overtaken = beganNanos - last.beganNanos() < 0;
    var newest = overtaken ? last : new LastBarrier(true, beganNanos, slow && isFarBehind());
    return new ReadinessState(member, next, sinceNanos, newest, null, own);
  }

  ReadinessState barrierFailed() {
    Stage next = isInStep() ? Stage.CATCHING_UP : stage;
    return new ReadinessState(member, next, sinceNanos, last, blockedNanos, own);
  }

  ReadinessState fellBehind() {
    return new ReadinessState(member, Stage.OUTDATED, now(), last, blockedNanos, own);
  }

  ReadinessState with(OwnStore found) {
    return new ReadinessState(member, stage, sinceNanos, last, blockedNanos, found);
  }
}
