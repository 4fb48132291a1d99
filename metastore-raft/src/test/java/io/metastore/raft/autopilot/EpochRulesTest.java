package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.message.Epoch;
import io.metastore.core.message.Seal;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Stops that fail in ways that {@link Generations} does not tell from a crash. */
final class EpochRulesTest implements EpochRules.Archive, EpochRules.Leader {
  private static final long CLUSTER = 7;
  private static final long LAST_WRITE = 90;

  private final EpochRules rules = new EpochRules(this, CLUSTER);
  private Epoch last = Epoch.newBuilder().setNumber(1).setCluster(CLUSTER).build();
  private Seal seal = Seal.getDefaultInstance();
  private boolean full;
  private boolean killedAfterCommit;

  @Test
  void anArchiveThatCanOnlyBeReadLeavesTheClusterUnsealed() {
    full = true;
    assertThrows(IOException.class, () -> rules.seal(this));
    assertFalse(seal.getSealed());
  }

  @Test
  void successorsWaitIfTheLeaderIsKilledRightAfterItsSeal() {
    killedAfterCommit = true;
    assertThrows(IOException.class, () -> rules.seal(this));
    assertFalse(EpochRules.isWhole(last, newest().orElseThrow()));
  }

  @Override
  public String address() {
    return "archive";
  }

  @Override
  public Epoch last() {
    return last;
  }

  @Override
  public boolean create(Epoch next) throws IOException {
    if (full) {
      throw new IOException("No space left on device");
    }
    last = next;
    return true;
  }

  @Override
  public Optional<EpochRules.Data> newest() {
    return Optional.of(new EpochRules.Data(CLUSTER, LAST_WRITE - 1, 0, List.of()));
  }

  @Override
  public Seal seal() {
    return seal;
  }

  @Override
  public long lastWrite() {
    return LAST_WRITE;
  }

  @Override
  public boolean canSeal() {
    return true;
  }

  @Override
  public boolean hasReplaced(long other) {
    return false;
  }

  @Override
  public void commit(Seal expected, Seal next) throws IOException {
    seal = next;
    if (killedAfterCommit) {
      throw new IOException("killed");
    }
  }
}
