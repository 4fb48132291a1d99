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

  @Test
  void theCallersOfAUserShareOnePartAndNoOtherUserDoes() {
    String name = "a".repeat(100);
    Object part = of(name, "::1", 7, "shop").flow().userOrCaller();
    assertEquals(part, of(name, "::2", 8, "report").flow().userOrCaller());
    assertNotEquals(part, of(name + "b", "::1", 7, "shop").flow().userOrCaller());
    assertNotEquals(
        of("", "::1", 7, "").flow().userOrCaller(), of("", "::2", 7, "").flow().userOrCaller());
  }
}
