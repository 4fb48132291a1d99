package io.metastore.app.cli;

import io.metastore.api.file.ShellWords;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.server.Server;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Node;
import io.metastore.raft.directory.MemberFiles;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Start with {@code --force-new-cluster} after an earlier start with it. The flag may have been
 * forgotten, so the member first runs in its cluster. If it finds no leader, the flag may be meant.
 *
 * <p>In a cluster of two the recovery is then repeated: this member has every acknowledged write,
 * and the other one cannot serve alone. In a larger cluster the others may only be late, and would
 * go on as a second cluster. There the operator must confirm. Stateless.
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

  /**
   * Waits for a leader.
   *
   * @return the start that must replace the server; empty if the server stays
   */
  static Optional<ProcessEnd.Start> await(
      ServerConfig config, Server server, ProcessEnd.Start start) throws InterruptedException {
    Node node = server.node();
    Duration elections = config.tuning().electionTimeout().multipliedBy(ELECTIONS);
    Duration wait = elections.compareTo(WAIT_MIN) > 0 ? elections : WAIT_MIN;
    // In steps, so that a pause of the whole process counts as one step only.
    for (long left = wait.dividedBy(STEP); left > 0; left--) {
      TaskScope.pause(STEP.toNanos());
      if (node.consensus().hasLeader() || node.terminated().isDone()) {
        return Optional.empty();
      }
    }
    boolean ofTwo = isOfTwo(node, wait);
    return Optional.of(
        () -> {
          if (!ofTwo) {
            throw unconfirmed(config);
          }
          forget(config);
          return start.run();
        });
  }

  /** Learners count, because the list may not show a promotion yet. */
  private static boolean isOfTwo(Node node, Duration timeout) {
    ConsensusStatus status = node.consensus();
    return status.appliedIndex() >= status.committedIndex()
        && node
                .cluster()
                .memberList(MemberListRequest.getDefaultInstance(), timeout)
                .join()
                .getMembersList()
                .stream()
                .filter(member -> !member.getMetastoreReplica())
                .count()
            == 2;
  }

  private static StartException unconfirmed(ServerConfig config) {
    return StartException.unavailable(
        "--force-new-cluster was done at an earlier start, and this member finds no leader now. If"
            + " the other members will return, start without the flag. If the majority is lost for"
            + " good, start with the flag again after you have run: rm "
            + ShellWords.quoted(record(config).toString()));
  }

  private static void forget(ServerConfig config) throws StartException {
    try {
      Files.delete(record(config));
    } catch (IOException e) {
      throw new StartException(
          "force-new-cluster", "true", "cannot be repeated: " + FileErrors.describe(e), e);
    }
  }
}
