package io.metastore.app.cli;

import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.Node;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lines of etcd's log for which start scripts wait, such as Bitnami's and those of Testcontainers.
 */
final class EtcdLogLines {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdLogLines.class);

  private EtcdLogLines() {}

  /** Logs that a member has reached its peers and serves, as soon as it is ready. */
  static void whenReady(Node node) {
    var _ = node.ready().thenRun(() -> ready(node));
  }

  // Not at the first connection: scripts conclude from the line that the member was not removed.
  private static void ready(Node node) {
    if (!node.consensus().isLeader() || !node.followers().isEmpty()) {
      LogLine.info(LOG).log("established TCP streaming connection with remote peer");
    }
    LogLine.info(LOG)
        .addKeyValue("service", "")
        .addKeyValue("status", "SERVING")
        .log("grpc service status changed");
  }
}
