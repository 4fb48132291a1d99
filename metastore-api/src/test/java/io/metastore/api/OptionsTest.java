package io.metastore.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.memory.MemoryBudget;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests that unusable options are refused by the method that sets them. */
final class OptionsTest {
  private static final List<Duration> NOT_POSITIVE = List.of(Duration.ZERO, Duration.ofSeconds(-1));

  private static void assertRefused(String word, Executable call) {
    IllegalArgumentException e = assertThrows(IllegalArgumentException.class, call);
    assertTrue(String.valueOf(e.getMessage()).contains(word), e.getMessage());
  }

  @Test
  void timesArePositive() {
    for (Duration time : NOT_POSITIVE) {
      assertRefused("requestTimeout", () -> Metastore.inMemory().withRequestTimeout(time));
      assertRefused(
          "requestTimeout", () -> Metastore.remote("http://127.0.0.1:1").withRequestTimeout(time));

      assertRefused(
          "heartbeatInterval",
          () -> Metastore.inMemory().withElections(time, Duration.ofSeconds(1)));
    }
  }

  @Test
  void memoryBudgetIsWithinItsRangeAndSurvivesOtherChanges() {
    EmbeddedSetup setup = Metastore.inMemory();
    OpenOptions options = setup.options();
    assertEquals(MemoryBudget.ofHeap().bytes(), options.memoryBytes());
    for (long bytes : new long[] {-1, 0, (16 << 20) - 1}) {
      assertRefused("at least 16777216 (16 MiB), is " + bytes, () -> setup.withMemory(bytes));
    }
    assertRefused("raise -Xmx", () -> setup.withMemory(options.memoryBytes() + 1));
    OpenOptions changed =
        setup
            .withMemory(16 << 20)
            .withDirectory(Path.of("d"))
            .withStorage("other")
            .servingClients(new InetSocketAddress(0))
            .withRequestTimeout(Duration.ofSeconds(1))
            .withQuota(1)
            .options();
    assertEquals(16 << 20, changed.memoryBytes());
  }

  @Test
  void keyLimitIsOffByDefaultAndSurvivesOtherChanges() {
    assertEquals(0, Metastore.inMemory().options().keyBytesMax());
    assertEquals(9, Metastore.inMemory().withKeyLimit(9).withQuota(1).options().keyBytesMax());
    assertRefused("keyBytesMax cannot be negative", () -> Metastore.inMemory().withKeyLimit(-1));
  }

  @Test
  @SuppressWarnings("NullAway") // The test passes null on purpose.
  void nullIsRefusedByName() {
    assertMissing("requestTimeout", () -> Metastore.inMemory().withRequestTimeout(null));
    assertMissing("storage", () -> Metastore.inMemory().withStorage(null));
    assertMissing("bootstrap", () -> Metastore.inMemory().withBootstrap(null));
    assertMissing(
        "requestTimeout", () -> Metastore.remote("http://127.0.0.1:1").withRequestTimeout(null));
    assertMissing("name", () -> Metastore.remote("http://127.0.0.1:1").asUser(null, ""));
  }

  private static void assertMissing(String name, Executable call) {
    assertEquals(name, assertThrows(NullPointerException.class, call).getMessage());
  }

  @Test
  void historyIsKeptByTimeOrByRevisions() {
    EmbeddedSetup byTime = Metastore.inMemory().keepingHistory(Duration.ofHours(2));
    OpenOptions byRevisions = byTime.keepingRevisions(9).options();
    assertEquals(Duration.ZERO, byRevisions.history());
    assertEquals(9, byRevisions.revisions());
    assertEquals(
        0, byTime.keepingRevisions(9).keepingHistory(Duration.ofHours(1)).options().revisions());
    assertRefused("negative", () -> byTime.keepingRevisions(-1));
  }

  @Test
  void memberIsOneOfItsCluster() {
    assertRefused(
        "b",
        () ->
            Metastore.inMemory()
                .asMember("b", Map.of("a", URI.create("http://127.0.0.1:2380")), "token"));
  }
}
