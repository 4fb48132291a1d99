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
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class LoginLimitsTest {
  private static final int MAX = 6;

  private byte[] hash = {1};
  private int guesses;
  private long now = Long.MAX_VALUE - 1; // such a clock may overflow at any time
  private final LoginLimits limits =
      new LoginLimits(MAX, () -> now, new LoginMetrics(new PrometheusRegistry()));

  private static InetAddress address(String text) throws Exception {
    return InetAddress.getByName(text);
  }

  /** Begins a login with a password that no other login has. */
  private LoginLimits.Login begin(String user, String address) throws Exception {
    return limits.begin(user, "guess " + ++guesses, address(address));
  }

  private void fail(String user, String address) throws Exception {
    assertFalse(begin(user, address).verify(hash, () -> false));
  }

  private void refused(String user, String address) {
    MetastoreException refusal = assertThrows(MetastoreException.class, () -> begin(user, address));
    assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS, refusal.code());
  }

  /** Returns true if the password is checked. */
  private boolean tries(String password, String address, boolean right) throws Exception {
    try {
      return limits.begin("app", password, address(address)).verify(hash, () -> right) == right;
    } catch (MetastoreException e) {
      assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS, e.code());
      return false;
    }
  }

  @Test
  void userMayFailANumberOfTimesPerMinuteFromAllAddresses() throws Exception {
    for (int i = 0; i < MAX; i++) {
      fail("root", "10.0.0." + i);
    }
    refused("root", "10.0.0.1");
    fail("alice", "10.0.0.1");
    now += Duration.ofMinutes(1).toNanos() / MAX;
    fail("root", "10.0.0.1");
    refused("root", "10.0.0.2");
  }

  @Test
  void guessesElsewhereLockNobodyOutAndStaySlow() throws Exception {
    int addresses = 40;
    int minutes = 30;
    int checked = 0;
    for (int second = 0; second < 60 * minutes; second++) {
      for (int i = 0; i < addresses; i++) {
        checked += tries("guess " + ++guesses, "10.0.0." + i, false) ? 1 : 0;
      }
      assertTrue(tries("right", "10.1." + second / 256 + "." + second % 256, true));
      now += Duration.ofSeconds(1).toNanos();
    }
    // Each address has one try of its own in ten minutes.
    assertTrue(checked <= MAX * minutes + addresses * minutes / 10, "checked: " + checked);
  }

  @Test
  void oldPasswordLocksOutOnlyItself() throws Exception {
    int checked = 0;
    for (int i = 0; i < 200; i++) {
      checked += tries("old", "10.0.0." + i % 20, false) ? 1 : 0;
    }

    assertEquals(MAX, checked);
    for (int i = 0; i < 20; i++) {
      assertTrue(tries("new", "10.0.0." + i, true));
    }
    fail("alice", "10.0.0.0");
  }

  @Test
  void passwordThatBecomesRightIsNotLimited() throws Exception {
    for (int i = 0; i < MAX; i++) {
      assertTrue(tries("next", "10.0.0.1", false));
    }
    now += Duration.ofMinutes(1).toNanos() / MAX;
    hash = new byte[] {2};

    for (int i = 0; i < 2 * MAX; i++) {
      assertTrue(tries("next", "10.0.0." + i, true));
    }
  }

  @Test
  void repeatedWrongPasswordCostsNoCheck() throws Exception {
    assertTrue(tries("old", "10.0.0.1", false));

    LoginLimits.Login again = limits.begin("app", "old", address("10.0.0.2"));

    assertFalse(again.verify(hash, () -> true));
  }

  @Test
  void guessesFromEverMoreAddressesHaveALimitToo() throws Exception {
    assertTrue(tries("right", "10.1.0.1", true));
    int checked = 0;
    for (int i = 0; i < 200; i++) {
      checked += tries("guess " + i, "10.0.0." + i, false) ? 1 : 0;
    }

    assertEquals(10 * MAX, checked);
    assertTrue(tries("right", "10.1.0.1", true));
  }

  @Test
  void nameOfAUserCannotPassForAPair() throws Exception {
    assertTrue(tries("right", "10.0.0.1", true));
    for (int i = 0; i < MAX; i++) {
      fail("app at address 10.0.0.1", "10.0.0.2");
    }

    assertTrue(tries("right", "10.0.0.1", true));
  }

  @Test
  void onePasswordForManyUsersCountsAsGuesses() throws Exception {
    for (int i = 0; i < MAX; i++) {
      assertFalse(
          limits.begin("user" + i, "123456", address("10.0.0.1")).verify(hash, () -> false));
    }
    refused("other", "10.0.0.1");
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
      assertTrue(begin("root", "10.0.0.1").verify(hash, () -> true));
      var _ = begin("alice", "10.0.0.1");
    }
  }

  @Test
  void usersCannotBeLockedOutWhereTheyHaveLoggedIn() throws Exception {
    assertTrue(begin("root", "10.0.0.1").verify(hash, () -> true));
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
    LoginLimits.Login waiting = begin("root", "10.0.0.1");
    LoginLimits.Login running = begin("root", "10.0.0.1");
    List<LoginLimits.Login> others = new ArrayList<>();
    for (int i = 0; i < MAX; i++) {
      others.add(begin("root", "10.0.0.1"));
    }
    BooleanSupplier overtaken =
        () -> {
          others.forEach(other -> assertFalse(other.verify(hash, () -> false)));
          return true;
        };
    BooleanSupplier forbidden =
        () -> {
          throw new AssertionError("the password is checked");
        };

    assertThrows(MetastoreException.class, () -> running.verify(hash, overtaken));
    assertThrows(MetastoreException.class, () -> waiting.verify(hash, forbidden));
  }

  @Test
  void zeroMeansNoLimit() throws Exception {
    LoginLimits none = new LoginLimits(0, () -> now, new LoginMetrics(new PrometheusRegistry()));
    for (int i = 0; i < 1000; i++) {
      assertFalse(none.begin("root", "guess", address("10.0.0.1")).verify(hash, () -> false));
    }
  }
}
