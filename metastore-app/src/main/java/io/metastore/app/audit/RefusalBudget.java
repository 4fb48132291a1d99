package io.metastore.app.audit;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Hourly budget for the lines of requests that had no effect. Anybody who reaches the port can
 * cause such lines. They must neither rotate the other lines out of the log, nor take the room of
 * another caller's refusals. Thread-safe.
 *
 * <p>A line is charged to several accounts: that of all lines, that of all users or all strangers,
 * and those of its caller. It is admitted while the weighted sum of these accounts is within the
 * limit. So each flood stops at an eighth of what it finds free, as a port does in a switch with
 * dynamic thresholds (Choudhury and Hahne, 1998). A stranger may vary its host or the name that it
 * claims, so each of the two has an account.
 *
 * <p>Only an admitted line opens accounts, so the limit also bounds their number.
 */
final class RefusalBudget {
  /** All lines together reach at most three quarters of it. */
  private static final long SUM_MAX = 1280 << 10;

  private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();
  private static final int NAME_CHARS_MAX = 1024;

  private enum Kind {
    ALL(1),
    USERS(1),
    USER(6),
    STRANGERS(1),
    HOST(3),
    CLAIMED_USER(3);

    private final int weight;

    Kind(int weight) {
      this.weight = weight;
    }

    Account of(String name) {
      return new Account(this, name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)));
    }
  }

  private record Account(Kind kind, String name) {}

  private final Object lock = new Object();
  // Both are guarded by lock.
  private final Map<Account, Long> usedBytes = new HashMap<>();
  private long hourBeganNanos;

  RefusalBudget(long nowNanos) {
    hourBeganNanos = nowNanos;
  }

  /** Takes the size of a line from the budget. Returns false if too little is left. */
  boolean tryTake(AuditedCaller caller, long bytes, long nowNanos) {
    List<Account> accounts =
        caller.proven()
            ? List.of(Kind.ALL.of(""), Kind.USERS.of(""), Kind.USER.of(caller.user()))
            : List.of(
                Kind.ALL.of(""),
                Kind.STRANGERS.of(""),
                Kind.HOST.of(caller.host()),
                Kind.CLAIMED_USER.of(caller.user()));
    synchronized (lock) {
      if (nowNanos - hourBeganNanos >= HOUR_NANOS) {
        hourBeganNanos = nowNanos;
        usedBytes.clear();
      }
      long sum = 0;
      for (Account account : accounts) {
        sum += account.kind().weight * (usedBytes.getOrDefault(account, 0L) + bytes);
      }
      if (sum > SUM_MAX) {
        return false;
      }
      accounts.forEach(account -> usedBytes.merge(account, bytes, Long::sum));
      return true;
    }
  }
}
