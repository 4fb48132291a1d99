package io.metastore.core.auth.token;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.auth.TokenChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tokens whose entries a member applies late. */
final class TokenTableTest {
  private long now;
  private long lag;
  private final TokenTable table = new TokenTable(Duration.ofNanos(100), () -> now, () -> lag);

  private void issue(String token) {
    table.applied(List.of(new TokenChange.Issued(TokenChange.Issued.digestOf(token), "root")));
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
