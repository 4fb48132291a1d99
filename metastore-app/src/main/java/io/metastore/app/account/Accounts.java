package io.metastore.app.account;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.app.config.SlowRequestLimits;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Accounts of the callers of one member, and what their recent requests have cost. Thread-safe.
 *
 * <p>Above the usual number of accounts, each new account makes the member examine four old ones,
 * and drop those that are idle (the clock algorithm). A busy account always stays. The memory for
 * open calls bounds the number of busy accounts, and they delay the eviction by a third of their
 * number at most.
 */
public final class Accounts {
  private static final int EXAMINED_MAX = 4;

  /** Part of the budget for which a member keeps one idle account, and one place in each sample. */
  private static final long BUDGET_BYTES_PER_ENTRY = 128 << 10;

  private final Map<CallOrigin, Account> accounts = new ConcurrentHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Queue<Account> examinationOrder = new ArrayDeque<>(); // guarded by lock
  private final Set<TrafficReports.WatchingCall> watching = ConcurrentHashMap.newKeySet();
  private final int usualCount;
  private final LongSupplier nanoClock;
  private final RecentCosts costs;
  private final SlowRequestLog slowRequests;

  /** Creates the accounts of a member with the smallest budget, which logs no slow requests. */
  public Accounts() {
    this(
        MemoryBudget.BYTES_MIN,
        new SlowRequestLog(SlowRequestLimits.NONE, Runnable::run),
        System::nanoTime);
  }

  /** Creates the accounts of a member with a memory budget. */
  public Accounts(long budgetBytes, SlowRequestLog slowRequests, LongSupplier nanoClock) {
    long entries = budgetBytes / BUDGET_BYTES_PER_ENTRY;
    this.usualCount = Math.clamp(entries, 128, 4096);
    this.costs = new RecentCosts(Math.clamp(entries, 128, 1024), nanoClock.getAsLong());
    this.slowRequests = slowRequests;
    this.nanoClock = nanoClock;
  }

  /** Returns the account of a caller. An idle caller may get a new account at any time. */
  public Account of(CallOrigin origin) {
    Account known = accounts.get(origin);
    if (known != null) {
      return known;
    }
    lock.lock();
    try {
      evict();
      return accounts.computeIfAbsent(origin, this::open);
    } finally {
      lock.unlock();
    }
  }

  private Account open(CallOrigin origin) {
    Account account = new Account(origin, nowNanos());
    examinationOrder.add(account);
    return account;
  }

  private void evict() {
    for (int i = 0; i < EXAMINED_MAX && size() >= usualCount; i++) {
      Account oldest = examinationOrder.remove();
      if (oldest.isBusy() || (oldest.takeSecondChance() && size() < 2 * usualCount)) {
        examinationOrder.add(oldest);
      } else {
        accounts.remove(oldest.origin());
      }
    }
  }

  /** Returns the open streams of watches. Each stream adds and removes itself. */
  public Set<TrafficReports.WatchingCall> watching() {
    return watching;
  }

  int size() {
    return accounts.size();
  }

  long nowNanos() {
    return nanoClock.getAsLong();
  }

  RecentCosts costs() {
    return costs;
  }

  SlowRequestLog slowRequests() {
    return slowRequests;
  }
}
