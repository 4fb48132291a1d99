package io.metastore.core.auth.token;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.auth.TokenChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tokens whose entries a member applies late, and a full table. */
final class TokenTableTest {
  private static final int TOKENS_MAX = 16;

  private long now;
  private long lag;
  private final TokenTable table =
      new TokenTable(Duration.ofNanos(100), TOKENS_MAX << 13, () -> now, () -> lag);

  private void issue(String token) {
    issue(token, "root");
  }

  private void issue(String token, String user) {
    table.applied(List.of(new TokenChange.Issued(TokenChange.Issued.digestOf(token), user)));
  }

  @Test
  void aFloodOfLoginsDisplacesOnlyTheIdleTokensOfItsUser() {
    issue("idle");
    issue("busy", "flood");
    for (int login = 0; login < 90; login++) {
      now++;
      issue("t" + login, "flood");
      assertEquals(Optional.of("flood"), table.use("busy"));
      assertTrue(table.size() <= TOKENS_MAX, table.size() + " tokens");
    }
    issue("late", "other");

    assertEquals(Optional.of("root"), table.use("idle"));
    assertEquals(Optional.of("other"), table.use("late"));
    assertEquals(Optional.of("flood"), table.use("t89"));
    assertEquals(Optional.empty(), table.use("t0"));
  }

  @Test
  void theLagCountsAsTimeWithoutUse() {
    lag = 70;
    issue("used");
    issue("unused");
    now += 30;
    assertEquals(Optional.of("root"), table.use("used"));
    now += 1;
    assertEquals(Optional.empty(), table.use("unused"));
    now += 99;
    assertEquals(Optional.of("root"), table.use("used"));
  }

  @Test
  void aTokenThatMayHaveExpiredIsNotKept() {
    lag = 101;
    issue("late");
    lag = Long.MAX_VALUE;
    issue("replayed");
    assertEquals(0, table.size());
  }
}
