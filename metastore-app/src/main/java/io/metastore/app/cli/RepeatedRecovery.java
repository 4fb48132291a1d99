package io.metastore.app.cli;

import io.metastore.api.file.ShellWords;
import io.metastore.app.config.ServerConfig;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Node;
import io.metastore.raft.directory.MemberFiles;
import io.metastore.raft.options.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Start with {@code --force-new-cluster} after an earlier start with it. The flag may have been
 * forgotten, so the member first runs in its cluster. If it finds no leader, the flag may be meant.
 *
 * <p>The operator must then confirm the loss, also in a cluster of two. The other members may only
 * be late, or may have been forced themselves, and would go on as a second cluster. Stateless.
 */
final class RepeatedRecovery {
  private static final Duration WAIT_MIN = Duration.ofSeconds(15);
  private static final int ELECTIONS = 10;
  private static final Duration STEP = Duration.ofMillis(100);

  private RepeatedRecovery() {}

  /** Returns true if the coming start is such a one. */
  static boolean isAsked(ServerConfig config) {
    return config.cluster().forceNew() && Files.exists(record(config));
  }

  private static Path record(ServerConfig config) {
    return config.member().dataDirectory().resolve(MemberFiles.FORCED);
  }

  /** Waits for a leader. Returns true if the member still runs without one. */
  static boolean findsNoLeader(ServerConfig config, Node node) throws InterruptedException {
    Duration elections = config.tuning().electionTimeout().multipliedBy(ELECTIONS);
    Duration wait = elections.compareTo(WAIT_MIN) > 0 ? elections : WAIT_MIN;
    // In steps, so that a pause of the whole process counts as one step only.
    for (long left = wait.dividedBy(STEP); left > 0; left--) {
      TaskScope.pause(STEP.toNanos());
      if (node.consensus().hasLeader() || node.terminated().isDone()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the refusal that names the step with which the operator confirms the loss. */
  static StartException unconfirmed(ServerConfig config) {
    return StartException.unavailable(
        "--force-new-cluster was done at an earlier start, and this member finds no leader now. If"
            + " the other members will return, start without the flag. If the majority is lost for"
            + " good, start with the flag again after you have run: rm "
            + ShellWords.quoted(record(config).toString()));
  }
}
