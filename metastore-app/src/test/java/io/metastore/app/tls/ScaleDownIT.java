package io.metastore.app.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.app.tls.TlsCluster.Member;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code member keep} on a cluster of server processes. */
final class ScaleDownIT {
  @Test
  void keepSucceedsWhenItRemovesItsOwnEndpoint(@TempDir Path folder) throws Exception {
    try (TlsCluster cluster = new TlsCluster(folder)) {
      cluster.start();
      Member leader = cluster.leader();
      List<Member> kept = new ArrayList<>(cluster.members());
      kept.remove(leader);

      String output =
          cluster.call("member", "keep", "--yes", kept.get(0).name(), kept.get(1).name());

      assertEquals("Removed the member " + leader.name() + ".\n", output);
    }
  }
}
