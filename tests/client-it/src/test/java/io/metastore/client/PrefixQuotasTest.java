package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Administration;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixQuota;
import io.metastore.api.Put;
import io.metastore.api.QuotaUse;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The quotas of prefixes in the Java API, on an embedded store and over the network. */
final class PrefixQuotasTest {
  private static Metastore embedded;
  private static Metastore remote;

  @BeforeAll
  static void open() {
    embedded = Patient.openServer();
    remote = Patient.connect(embedded);
  }

  @AfterAll
  static void close() {
    remote.close();
    embedded.close();
  }

  private static Metastore store(String kind) {
    return kind.equals("remote") ? remote : embedded;
  }

  private static List<QuotaUse> quotas(Administration admin, String prefix) {
    return admin.quotas().stream()
        .filter(use -> use.quota().prefix().utf8().equals(prefix))
        .toList();
  }

  private static String refused(ErrorCode code, Executable call) {
    RefusedException refusal = assertThrows(RefusedException.class, call);
    assertEquals(code, refusal.code(), refusal::toString);
    return String.valueOf(refusal.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"embedded", "remote"})
  void aQuotaIsSetListedAndRemoved(String kind) {
    Metastore store = store(kind);
    String prefix = "/" + kind + "/";
    store.put(prefix + "a", "old");
    store.put(prefix + "a", "new");
    long versionBytes = prefix.length() + 1L + 3 + 32;
    PrefixQuota quota = PrefixQuota.of(prefix).withBytes(4 * versionBytes).withKeys(10);

    assertEquals(quota, store.admin().setQuota(quota).quota());

    QuotaUse use = new QuotaUse(quota, 2 * versionBytes, versionBytes, 1, true);
    Await.until("the count", () -> quotas(store.admin(), prefix).equals(List.of(use)));
    assertEquals(0.5, use.share());
    refused(ErrorCode.QUOTA_EXCEEDED, () -> store.put(prefix + "a", "x".repeat(1000)));
    assertTrue(store.admin().removeQuota(prefix));
    assertFalse(store.admin().removeQuota(prefix));
    assertEquals(List.of(), quotas(store.admin(), prefix));
    store.put(prefix + "a", "x".repeat(1000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"embedded", "remote"})
  void aNamespaceAndItsRecipesGetTheRefusalWithoutARetry(String kind) {
    String prefix = "/full-" + kind + "/";
    Metastore team = store(kind).namespace(prefix);
    team.admin().setQuota(PrefixQuota.of(prefix).withKeys(1));
    Lock.Held held = team.lock("held").acquire();
    AtomicInteger runs = new AtomicInteger();
    List<Executable> calls =
        List.of(
            () -> team.put("a", "1"),
            () -> team.put(Put.of("a", "1"), Duration.ofMinutes(1)),
            () -> team.transactWithoutResult(tx -> tx.put("a", "run " + runs.incrementAndGet())),
            () -> team.counter("count").increment(),
            () -> team.lock("other").acquire().close(),
            () -> team.election("leader").campaign("me").close(),
            () -> team.registry("instances").register("me", "").close());

    for (Executable call : calls) {
      String message = refused(ErrorCode.QUOTA_EXCEEDED, call);
      assertTrue(message.contains(prefix) && message.contains("metastore quota set"), message);
    }

    assertEquals(1, runs.get());
    assertEquals(1, quotas(team.admin(), prefix).getFirst().keys());
    held.close();
    team.put("a", "fits after the release");
    assertEquals(List.of(), team.admin().alarms());
  }

  @Test
  void aLimitOfZeroOrAnEmptyPrefixIsAMistake() {
    assertThrows(IllegalArgumentException.class, () -> PrefixQuota.of(""));
    assertThrows(IllegalArgumentException.class, () -> PrefixQuota.of("a").withKeys(0));
    assertThrows(IllegalArgumentException.class, () -> PrefixQuota.of("a").withBytes(-1));
    assertThrows(IllegalArgumentException.class, () -> remote.admin().removeQuota(""));
    refused(ErrorCode.QUOTA_INVALID, () -> remote.admin().setQuota(PrefixQuota.of("a")));
  }
}
