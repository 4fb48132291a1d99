package io.metastore.app.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.metrics.LoginMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetAddress;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class LoginLimitsTest {
  private static final int MAX = 6;

  private long now = Long.MAX_VALUE - 1; // such a clock may overflow at any time
  private final LoginLimits limits =
      new LoginLimits(MAX, () -> now, new LoginMetrics(new PrometheusRegistry()));

  private static InetAddress address(String text) throws Exception {
    return InetAddress.getByName(text);
  }

  private void fail(String user, String address) throws Exception {
    assertFalse(limits.begin(user, address(address)).verify(() -> false));
  }

  private void refused(String user, String address) {
    MetastoreException refusal =
        assertThrows(MetastoreException.class, () -> limits.begin(user, address(address)));
    assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS, refusal.code());
  }

  @Test
  void userMayFailANumberOfTimesPerMinuteFromAllAddresses() throws Exception {
    for (int i = 0; i < MAX; i++) {
      fail("root", "10.0.0." + i);
    }
    refused("root", "10.0.0.99");
    fail("alice", "10.0.0.99");
    now += Duration.ofMinutes(1).toNanos() / MAX;
    fail("root", "10.0.0.99");
    refused("root", "10.0.0.99");
  }

  @Test
  void addressMayFailANumberOfTimesPerMinuteForAllUsers() throws Exception {
    for (int i = 0; i < MAX; i++) {
      fail("user" + i, "2001:db8::" + i);
    }
    refused("other", "2001:db8::99");
    fail("other", "2001:db8:0:1::99");
  }

  @Test
  void rightPasswordsAndOtherFailuresDoNotCount() throws Exception {
    for (int i = 0; i < 2 * MAX; i++) {
      assertTrue(limits.begin("root", address("10.0.0.1")).verify(() -> true));
      var unused = limits.begin("alice", address("10.0.0.1"));
    }
  }

  @Test
  void usersCannotBeLockedOutWhereTheyHaveLoggedIn() throws Exception {
    assertTrue(limits.begin("root", address("10.0.0.1")).verify(() -> true));
    for (int i = 0; i < MAX; i++) {
      fail("root", "10.0.0.2");
    }
    refused("root", "10.0.0.2");
    for (int i = 0; i < MAX; i++) {
      fail("root", "10.0.0.1");
    }
    refused("root", "10.0.0.1");
  }

  @Test
  void loginsUnderWayLearnNothingOnceOthersHaveReachedTheLimit() throws Exception {
    InetAddress client = address("10.0.0.1");
    LoginLimits.Login waiting = limits.begin("root", client);
    LoginLimits.Login running = limits.begin("root", client);
    BooleanSupplier overtaken =
        () -> {
          for (int i = 0; i < MAX; i++) {
            assertFalse(limits.begin("root", client).verify(() -> false));
          }
          return true;
        };
    BooleanSupplier forbidden =
        () -> {
          throw new AssertionError("the password is checked");
        };

    assertThrows(MetastoreException.class, () -> running.verify(overtaken));
    assertThrows(MetastoreException.class, () -> waiting.verify(forbidden));
  }

  @Test
  void zeroMeansNoLimit() throws Exception {
    LoginLimits none = new LoginLimits(0, () -> now, new LoginMetrics(new PrometheusRegistry()));
    for (int i = 0; i < 1000; i++) {
      assertFalse(none.begin("root", address("10.0.0.1")).verify(() -> false));
    }
  }
}
