package io.metastore.raft;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.member.MemberTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.NodeOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a store that has always been alone, but whose options list other members. A member with
 * data ignores that list, so several such stores would each be a cluster of one.
 */
record IgnoredList(NodeOptions options, DataDirectory.Identity identity, PublishedViews views) {
  private static final Logger LOG = LoggerFactory.getLogger(IgnoredList.class);

  /** Returns true for such a store. That is certain only when the member has replayed its log. */
  boolean applies() {
    if (identity.founders().size() != 1
        || options.cluster().initialCluster().size() == 1
        || views.isDistrusted()) {
      return false;
    }
    try (PublishedView view = views.acquire()) {
      return MemberTable.withoutReplicas(view.view()).size() <= 1
          && MemberTable.removed(view.view()).isEmpty();
    }
  }

  void warn() {
    if (applies()) {
      LogLine.warn(LOG)
          .addKeyValue("name", identity.name())
          .log(
              "this member has always been alone, and ignores the other members in its list."
                  + " To grow its cluster, add them with empty data directories");
    }
  }
}
