package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fixed-term leases while instances with automatic membership are replaced. */
@Tag("faults")
@Timeout(300)
final class LeaseHandoverIT {
  @Test
  void aLeaderThatLeavesPassesOnTheAgeOfALease(@TempDir Path temp) throws Exception {
    boolean kept = false;
    // A stalled disk or an election loses the skipped time, so there are several attempts.
    for (int attempt = 0; !kept && attempt < 5; attempt++) {
      try (Instances all = new Instances(temp.resolve("attempt-" + attempt))) {
        kept = secondsGained(all) < 15;
      }
    }
    assertTrue(kept);
  }

  private static long secondsGained(Instances all) throws Exception {
    Metastore old = all.open("old", all.settings.withFounders(1));
    secondsLeft(old, grant(old)); // waits until the leader counts
    // A leader of this age records a lease only once a minute.
    all.node("old").skipLeaseTime(Duration.ofHours(1));
    long lease = grant(old);
    all.start("new");
    all.node("old").skipLeaseTime(Duration.ofSeconds(30));
    long before = secondsLeft(old, lease);
    all.stop(List.of("old"));
    return secondsLeft(all.store("new"), lease) - before;
  }

  private static long grant(Metastore store) {
    return Await.answer("a grant", () -> store.grantLease(0, Duration.ofDays(1)));
  }

  private static long secondsLeft(Metastore store, long lease) {
    var status = Await.answer("the lease", () -> store.leaseStatus(lease));
    return status.orElseThrow().remaining().toSeconds();
  }
}
