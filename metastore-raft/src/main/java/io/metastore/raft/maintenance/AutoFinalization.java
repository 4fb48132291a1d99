package io.metastore.raft.maintenance;

import io.metastore.core.member.Upgrades;
import io.metastore.core.message.MemberSupport;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.core.task.TaskScope;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.UpgradeObstacle;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that finalizes an upgrade when it has seen all members run this release for some time. Each
 * voter counts for itself, so an election loses nothing. Time in which a member does not answer is
 * left out, and a member of another release makes the count begin again.
 *
 * <p>Belongs to one task.
 */
public final class AutoFinalization {
  private static final Logger LOG = LoggerFactory.getLogger(AutoFinalization.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(7);
  private static final long INTERVAL_MILLIS_MIN = 100;
  private static final long INTERVAL_MILLIS_MAX = 10_000;

  private final Upgrades upgrades;
  private final Duration wanted;
  private final Duration interval;
  private Duration seen = Duration.ZERO;
  private boolean allAnsweredLast;

  /** Creates the task without starting it. */
  public AutoFinalization(Upgrades upgrades, Duration wanted) {
    this.upgrades = upgrades;
    this.wanted = wanted;
    interval =
        Duration.ofMillis(
            Math.clamp(wanted.toMillis() / 10, INTERVAL_MILLIS_MIN, INTERVAL_MILLIS_MAX));
  }

  /** Runs until the cluster has the newest version. */
  public void run(BooleanSupplier votes) throws InterruptedException {
    while (upgrades.version() < ClusterVersion.NEWEST.number()) {
      TaskScope.pause(interval.toNanos());
      if (votes.getAsBoolean()) {
        look();
      } else {
        seen = Duration.ZERO;
        allAnsweredLast = false;
      }
    }
  }

  /** Asks the members. At least one interval has passed since the last call. */
  void look() throws InterruptedException {
    try {
      UpgradeStatus status = upgrades.status(TIMEOUT).get();
      boolean all = UpgradeObstacle.of(status).isEmpty();
      if (status.getMembersList().stream()
          .map(MemberSupport::getMax)
          .anyMatch(max -> max != 0 && max != ClusterVersion.NEWEST.number())) {
        seen = Duration.ZERO;
      } else if (all && allAnsweredLast) {
        seen = seen.plus(interval);
      }
      allAnsweredLast = all;
      if (all && seen.compareTo(wanted) >= 0) {
        int version = upgrades.finalizeUpgrade(TIMEOUT).get().getVersion();
        if (version > status.getVersion()) {
          LogLine.info(LOG)
              .asEvent()
              .addKeyValue("cluster-version", version)
              .log("upgrade finalized");
        }
      }
    } catch (ExecutionException e) {
      allAnsweredLast = false;
      LOG.debug("the upgrade waits for a leader", e);
    }
  }
}
