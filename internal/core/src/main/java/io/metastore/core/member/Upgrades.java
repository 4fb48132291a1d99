package io.metastore.core.member;

import io.metastore.core.message.UpgradeStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * API for the cluster version. Its caller has all rights.
 *
 * <p>Thread-safe; no method blocks. Futures fail with a {@link
 * io.metastore.api.error.MetastoreException} if the cluster has no leader in time.
 */
public interface Upgrades {
  /** Returns the version as far as this member has applied the log. */
  int version();

  /** Returns true if this member's store has the cluster's first version and its founders. */
  boolean isFounded();

  /** Returns the cluster's present version, and asks each member what it supports. */
  CompletableFuture<UpgradeStatus> status(Duration timeout);

  /**
   * Raises the version to the highest one that all members support. No member can go back to a
   * release without that version afterwards. Changes nothing if a member other than a replica does
   * not answer.
   *
   * @return the status afterwards
   */
  CompletableFuture<UpgradeStatus> finalizeUpgrade(Duration timeout);
}
