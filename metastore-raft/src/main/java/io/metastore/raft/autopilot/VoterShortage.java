package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.protocol.logging.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the cluster has fewer voters than its settings ask for, and logs that. A cluster
 * that was founded small, as for development, lacks none until it has had three.
 *
 * <p>Thread-safe; one task calls {@link #count}.
 */
final class VoterShortage {
  private static final Logger LOG = LoggerFactory.getLogger(VoterShortage.class);

  /** Fewest voters that survive a failure. */
  private static final int REDUNDANT = 3;

  private final AutoCluster settings;
  private final String name;
  // The task writes these three.
  private boolean meantSmall;
  private int lastCount;
  private volatile int missing;

  VoterShortage(AutoCluster settings, String name) {
    this.settings = settings;
    this.name = name;
    meantSmall = settings.founders() < REDUNDANT && settings.minVoters() == 1;
  }

  int missing() {
    return missing;
  }

  /** Records the present number of voters. */
  void count(int voters) {
    meantSmall &= voters < REDUNDANT;
    missing = meantSmall ? 0 : Math.max(0, settings.voters() - voters);
    if (missing > 0 && voters != lastCount) {
      LogLine.warn(LOG)
          .addKeyValue("name", name)
          .addKeyValue("voters", voters)
          .addKeyValue("wanted", settings.voters())
          .log(
              voters < lastCount
                  ? "the cluster has shrunk, so fewer disks have each write: start more instances; min-voters forbids shrinking"
                  : "the cluster has too few voters, until further instances have proved themselves");
    }
    lastCount = voters;
  }
}
