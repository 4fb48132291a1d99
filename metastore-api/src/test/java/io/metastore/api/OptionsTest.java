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
      assertRefused("requestTimeout", () -> OpenOptions.inMemory().withRequestTimeout(time));
      assertRefused(
          "requestTimeout", () -> ConnectOptions.to("http://127.0.0.1:1").withRequestTimeout(time));
      OpenOptions.Member alone = OpenOptions.Member.alone();
      assertRefused(
          "heartbeatInterval",
          () -> alone.withElections(time, alone.elections().electionTimeout()));
    }
  }

  @Test
  void memoryBudgetIsWithinItsRangeAndSurvivesOtherChanges() {
    OpenOptions options = OpenOptions.inMemory();
    assertEquals(MemoryBudget.ofHeap().bytes(), options.memoryBytes());
    for (long bytes : new long[] {-1, 0, (16 << 20) - 1}) {
      assertRefused("at least 16777216 (16 MiB), is " + bytes, () -> options.withMemory(bytes));
    }
    assertRefused("raise -Xmx", () -> options.withMemory(options.memoryBytes() + 1));
    OpenOptions changed =
        options
            .withMemory(16 << 20)
            .withDirectory(Path.of("d"))
            .withStorage("other")
            .asMember(OpenOptions.Member.alone())
            .servingClients(new InetSocketAddress(0))
            .withRequestTimeout(Duration.ofSeconds(1))
            .withQuota(1);
    assertEquals(16 << 20, changed.memoryBytes());
  }

  @Test
  void keyLimitIsOffByDefaultAndSurvivesOtherChanges() {
    assertEquals(0, OpenOptions.inMemory().keyBytesMax());
    assertEquals(9, OpenOptions.inMemory().withKeyLimit(9).withQuota(1).keyBytesMax());
    assertRefused("keyBytesMax cannot be negative", () -> OpenOptions.inMemory().withKeyLimit(-1));
  }

  @Test
  @SuppressWarnings("NullAway") // The test passes null on purpose.
  void nullIsRefusedByName() {
    assertMissing("requestTimeout", () -> OpenOptions.inMemory().withRequestTimeout(null));
    assertMissing("storage", () -> OpenOptions.inMemory().withStorage(null));
    assertMissing("member", () -> OpenOptions.inMemory().asMember(null));
    assertMissing(
        "requestTimeout", () -> ConnectOptions.to("http://127.0.0.1:1").withRequestTimeout(null));
    assertMissing("name", () -> ConnectOptions.to("http://127.0.0.1:1").asUser(null, ""));
  }

  private static void assertMissing(String name, Executable call) {
    assertEquals(name, assertThrows(NullPointerException.class, call).getMessage());
  }

  @Test
  void historyIsKeptByTimeOrByRevisions() {
    OpenOptions options = OpenOptions.inMemory().withQuota(7).keepingHistory(Duration.ofHours(1));
    assertEquals(
        new OpenOptions.Maintenance(Duration.ZERO, 9, 7, false),
        options.keepingRevisions(9).maintenance());
    assertRefused("negative", () -> options.keepingRevisions(-1));
    assertRefused(
        "both",
        () ->
            options.withMaintenance(new OpenOptions.Maintenance(Duration.ofHours(1), 9, 7, false)));
  }

  @Test
  void memberIsOneOfItsCluster() {
    assertRefused(
        "b",
        () ->
            OpenOptions.Member.of("b", Map.of("a", URI.create("http://127.0.0.1:2380")), "token"));
  }
}
