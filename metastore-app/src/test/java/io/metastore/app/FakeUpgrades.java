package io.metastore.app;

import io.metastore.core.member.Upgrades;
import io.metastore.core.message.MemberSupport;
import io.metastore.core.message.UpgradeStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Fake cluster version, which begins at 2, with members that a test sets. */
public final class FakeUpgrades implements Upgrades {
  private volatile int version = 2;
  private volatile boolean founded = true;
  private volatile List<MemberSupport> members = List.of();

  /** Sets the members. */
  public void members(MemberSupport... all) {
    members = List.of(all);
  }

  @Override
  public int version() {
    return version;
  }

  /** Sets whether the founding has ended. */
  public void setFounded(boolean ended) {
    founded = ended;
  }

  @Override
  public boolean isFounded() {
    return founded;
  }

  private int target() {
    return members.stream().mapToInt(MemberSupport::getMax).min().orElse(0);
  }

  @Override
  public CompletableFuture<UpgradeStatus> status(Duration timeout) {
    return CompletableFuture.completedFuture(
        UpgradeStatus.newBuilder()
            .setVersion(version)
            .setTarget(target())
            .addAllMembers(members)
            .build());
  }

  @Override
  public CompletableFuture<UpgradeStatus> finalizeUpgrade(Duration timeout) {
    version = Math.max(version(), target());
    return status(timeout);
  }
}
