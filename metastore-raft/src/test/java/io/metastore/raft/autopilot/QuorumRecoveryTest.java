package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.metastore.api.AutoCluster;
import io.metastore.raft.Nodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which recovery codes outlast a restart of their issuer. */
final class QuorumRecoveryTest {
  private static final AutoCluster SETTINGS = AutoCluster.of("test", List.of("peers:1"));

  private final AtomicLong codes = new AtomicLong();
  @TempDir private Path temp;

  /** Starts the issuer, and returns its code after a minute without a leader. */
  private String run(String... missing) throws IOException {
    QuorumRecovery files =
        new QuorumRecovery(Nodes.options(temp, "memory"), SETTINGS, new StateFile(temp));
    RecoveryOffer offer = new RecoveryOffer(SETTINGS.replaceAfter(), codes::incrementAndGet);
    files.resume(offer);
    offer.extend(Duration.ofMinutes(1), new Survey(Map.of(), Map.of(), List.of(missing)));
    files.keepCode(offer);
    return offer.code();
  }

  @Test
  void aCodeStaysOnlyIfAllAddressesAnswerBeforeAndAfterAShortStop() throws IOException {
    assertEquals(run(), run());
    assertNotEquals(run(), run("stopped:1"));
    assertNotEquals(run("stopped:1"), run());

    String old = run();
    new StateFile(temp).update(state -> state.setCodeMillis(0));
    assertNotEquals(old, run());
  }
}
