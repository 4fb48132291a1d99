package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.protocol.logging.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the cluster has fewer voters than its settings ask for, and logs that. A cluster
 * that was founded small, as for development, lacks none until it has had three. A {@code
 * min-voters} of 1 or 2 says that so few are enough.
 *
 * <p>Thread-safe; one task calls {@link #count}.
 */
final class VoterShortage {
  private static final Logger LOG = LoggerFactory.getLogger(VoterShortage.class);

  /** Fewest voters that survive a failure. */
  static final int REDUNDANT = 3;

  private final int wanted;
  private final String name;
  // The task writes these three.
  private boolean meantSmall;
  private int lastCount;
  private volatile int missing;

  VoterShortage(AutoCluster settings, String name) {
    int min = settings.minVoters();
    wanted = min > 0 && min < REDUNDANT ? min : settings.voters();
    this.name = name;
    meantSmall = settings.founders() < REDUNDANT && min == 0;
  }

  int missing() {
    return missing;
  }

  /** Records the present number of voters. */
  void count(int voters) {
    meantSmall &= voters < REDUNDANT;
    missing = meantSmall ? 0 : Math.max(0, wanted - voters);
    boolean lostRedundancy = lastCount >= REDUNDANT && voters < REDUNDANT;
    if (lostRedundancy || (missing > 0 && voters != lastCount)) {
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("name", name)
          .addKeyValue("voters", voters)
          .addKeyValue("wanted", wanted)
          .log(
              voters < lastCount
                  ? "the cluster has shrunk, so fewer disks have each write: start more instances"
                  : "the cluster has too few voters, until further instances have proved themselves");
    }
    lastCount = voters;
  }
}
