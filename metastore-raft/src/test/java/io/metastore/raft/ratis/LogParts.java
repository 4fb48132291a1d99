package io.metastore.raft.ratis;

import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.log.Trigger;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Parts of this package between the proposer and Ratis, for a log without Ratis. Thread-safe. */
public final class LogParts {
  /** Two large entries wait, and a third one is refused. */
  private static final long WAITING_BYTES_MAX = 40_000;

  /** Time for which the leader's disk is busy with a group. */
  private static final Duration WRITE = Duration.ofNanos(200_000);

  private final GroupAppender appender;
  private final AppliedIndex applied;

  /**
   * Creates the parts of a member.
   *
   * @param log appends a group of entries to the log; completes when it is applied
   * @param index last entry in the member's store
   */
  public LogParts(Function<byte[], CompletableFuture<Void>> log, ScopeTimer timer, long index) {
    this.appender =
        new GroupAppender(
            group -> new GroupAppender.Appended(timer.delay(WRITE), log.apply(group)),
            timer,
            WAITING_BYTES_MAX,
            () -> 0);
    this.applied = new AppliedIndex(index);
  }

  /** See {@link GroupAppender#append}. */
  public CompletableFuture<Void> append(byte[] entry) {
    return appender.append(entry);
  }

  /** See {@link GroupAppender#trigger}. */
  public Trigger trigger() {
    return appender.trigger();
  }

  /** See {@link GroupAppender#flush}. */
  public void flush() {
    appender.flush();
  }

  /** See {@link AppliedIndex#advance}. */
  public void advance(long index) {
    applied.advance(index);
  }

  /** See {@link AppliedIndex#end}. */
  public void end() {
    applied.end();
  }

  /** See {@link AppliedIndex#await}. */
  public CompletableFuture<Void> await(long index) {
    return applied.await(index);
  }
}
