package io.metastore.app.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.net.InetAddresses;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

/** Who counts as one caller. */
final class AccountTest {
  private static Account of(String user, String host, int port, String agent) {
    return new Account(
        new CallOrigin(new InetSocketAddress(InetAddresses.forString(host), port), "", 0),
        user,
        agent);
  }

  @Test
  void aCallerIsAUserAHostAndAProgram() {
    Object caller = of("ann", "::1", 7, "shop/1 grpc").flow().caller();
    assertEquals(caller, of("ann", "::1", 8, "shop/1").flow().caller());
    assertNotEquals(caller, of("bob", "::1", 7, "shop/1").flow().caller());
    assertNotEquals(caller, of("ann", "::2", 7, "shop/1").flow().caller());
    assertNotEquals(caller, of("ann", "::1", 7, "report").flow().caller());
  }

  @Test
  void aCallersTextIsOneLine() {
    assertEquals("[::1]:7", of("", "::1", 7, "").toString());
    assertEquals("a\\nb@[::1]:7", of("a\nb", "::1", 7, "").toString());
  }
}
