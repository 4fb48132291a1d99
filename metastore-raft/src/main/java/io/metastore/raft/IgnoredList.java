package io.metastore.raft;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.member.MemberTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.RunningCluster;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.PeerUrls;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a store that has always been alone, but whose options list other members. A member with
 * data ignores that list, so several such stores would each be a cluster of one.
 */
record IgnoredList(NodeStart start, PublishedViews views) {
  private static final Logger LOG = LoggerFactory.getLogger(IgnoredList.class);

  /** Returns true for such a store. That is certain only when the member has replayed its log. */
  boolean applies() {
    if (start.directory().identity().founders().size() != 1
        || addresses().size() == 1
        || views.isDistrusted()) {
      return false;
    }
    try (PublishedView view = views.acquire()) {
      return MemberTable.withoutReplicas(view.view()).size() <= 1
          && MemberTable.removed(view.view()).isEmpty();
    }
  }

  private List<String> addresses() {
    return start.options().cluster().initialCluster().values().stream()
        .map(PeerUrls::address)
        .distinct()
        .toList();
  }

  /**
   * Returns true for the founder of a cluster whose listed members add themselves, unless one of
   * them runs in another cluster. The store must be ready: of two such stores that start at once,
   * at least one then finds the other.
   */
  boolean awaitsJoins() {
    return start.options().cluster().entry() == ClusterEntry.FOUND_OR_JOIN
        && start.directory().identity().founders().containsValue(own())
        && !hasAnotherCluster();
  }

  /** Returns true if a listed member runs in another cluster. */
  boolean hasAnotherCluster() {
    return addresses().stream().filter(at -> !at.equals(own())).anyMatch(this::isOfAnotherCluster);
  }

  String name() {
    return start.options().member().name();
  }

  private String own() {
    return PeerUrls.address(start.options().member().advertisePeerUrls());
  }

  private boolean isOfAnotherCluster(String address) {
    try {
      RunningCluster found = new ClusterProbe(start.stranger()).ask(address, ClusterProbe.STEP_MAX);
      return !found.partial() && found.id() != start.directory().identity().clusterId();
    } catch (IOException e) {
      LOG.debug("no cluster at {}", address, e);
      return false;
    }
  }

  void warn() {
    if (applies()) {
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("name", name())
          .log(Diagnosis.ignoredList(name()).text());
    }
  }
}
