package io.metastore.raft.maintenance;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.member.Upgrades;
import io.metastore.core.message.MemberSupport;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.core.version.ClusterVersion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AutoFinalizationTest implements Upgrades {
  private static final int NEW = ClusterVersion.NEWEST.number();
  private static final int SILENT = 0;

  // Ten intervals, which lie between eleven looks.
  private final AutoFinalization task = new AutoFinalization(this, Duration.ofSeconds(10));
  private int version = NEW - 1;
  private int otherMax;

  @Override
  public boolean isFounded() {
    return true;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public CompletableFuture<UpgradeStatus> status(Duration timeout) {
    return CompletableFuture.completedFuture(
        UpgradeStatus.newBuilder()
            .setVersion(version)
            .addMembers(MemberSupport.newBuilder().setMax(NEW))
            .addMembers(MemberSupport.newBuilder().setMax(otherMax))
            .build());
  }

  @Override
  public CompletableFuture<UpgradeStatus> finalizeUpgrade(Duration timeout) {
    version = NEW;
    return status(timeout);
  }

  private boolean finalizes(int looks, int other) throws InterruptedException {
    otherMax = other;
    for (int i = 0; i < looks; i++) {
      task.look();
    }
    return version == NEW;
  }

  @Test
  void aMemberThatGoesBackRestartsTheCount() throws Exception {
    assertFalse(finalizes(10, NEW));
    assertFalse(finalizes(20, NEW - 1));
    assertFalse(finalizes(10, NEW));
    assertTrue(finalizes(1, NEW));
  }

  @Test
  void timeWithASilentMemberIsLeftOut() throws Exception {
    assertFalse(finalizes(10, NEW));
    assertFalse(finalizes(20, SILENT));
    assertFalse(finalizes(1, NEW));
    assertTrue(finalizes(1, NEW));
  }
}
