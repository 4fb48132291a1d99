package io.metastore.raft.ratis;

import java.util.concurrent.CompletableFuture;

/** The {@link AppliedIndex} of this package, for a log without Ratis. Thread-safe. */
public final class LogParts {
  private final AppliedIndex applied;

  /**
   * Creates the parts of a member.
   *
   * @param index last entry in the member's store
   */
  public LogParts(long index) {
    this.applied = new AppliedIndex(index);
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
