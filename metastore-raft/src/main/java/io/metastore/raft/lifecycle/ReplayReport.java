package io.metastore.raft.lifecycle;

import io.metastore.core.apply.PublishedStore;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.ratis.RatisRaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Log lines about the replay of the log at a member's start. Stateless. */
public final class ReplayReport {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayReport.class);

  private ReplayReport() {}

  /** Logs that the store lacks entries of the log, and when it has them. */
  public static void log(MemberOptions member, RatisRaftLog log, PublishedStore views) {
    long last = log.lastIndex();
    long missing = last - views.state().appliedIndex();
    if (missing <= 0) {
      return;
    }
    LogLine.at(LOG, member.routineLevel())
        .addKeyValue("name", member.name())
        .addKeyValue("entries", missing)
        .log("replaying the log; until then, clients wait");
    var _ =
        log.applied(last)
            .thenRun(
                () ->
                    LogLine.at(LOG, member.routineLevel())
                        .addKeyValue("name", member.name())
                        .addKeyValue("revision", views.state().revision())
                        .log("log replayed"));
  }
}
