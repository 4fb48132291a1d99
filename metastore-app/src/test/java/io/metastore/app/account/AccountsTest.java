package io.metastore.app.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.InetAddresses;
import io.metastore.app.config.SlowRequestLimits;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The bound for the number of accounts. */
final class AccountsTest {
  private final Accounts accounts =
      new Accounts(0, new SlowRequestLog(SlowRequestLimits.NONE, Runnable::run), () -> 0);

  private Account of(int number) {
    return accounts.of(new CallOrigin(null, "", number));
  }

  @Test
  void shortConnectionsDoNotDisplaceALastingOne() {
    Account lasting = of(0);
    for (int i = 1; i < 5000; i++) {
      lasting.requested(TimeUnit.MINUTES.toNanos(1));
      of(i).requested(0);
      assertTrue(accounts.size() <= 128);
    }
    assertSame(lasting, of(0));
  }

  @Test
  void busyAccountsStayUntilTheyAreIdle() {
    List<Account> busy = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      Account account = of(i);
      if (i < 3000) {
        account.openCalls().incrementAndGet();
        busy.add(account);
      }
      assertTrue(accounts.size() <= 4001);
    }
    for (Account account : busy) {
      assertSame(account, accounts.of(account.origin()));
      account.openCalls().decrementAndGet();
    }
    for (int i = 1; i < 2000; i++) {
      of(-i).requested(0);
    }
    assertEquals(128, accounts.size());
  }

  @Test
  void aCallersTextIsOneLine() {
    Account account =
        accounts.of(
            new CallOrigin(new InetSocketAddress(InetAddresses.forString("::1"), 7), "", 0));
    assertEquals("[::1]:7", account.toString());
    account.introduce("a\nb", null);
    assertEquals("a\\nb@[::1]:7", account.toString());
  }
}
