package io.metastore.app.account;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.app.config.SlowRequestLimits;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** What the callers of one member hold, and what their recent requests have cost. Thread-safe. */
public final class Accounts {

  /** Part of the budget for which a member keeps one place in each sample. */
  private static final long BUDGET_BYTES_PER_ENTRY = 128 << 10;

  private final Set<TrafficReports.WatchingCall> watching = ConcurrentHashMap.newKeySet();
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
    this.costs = new RecentCosts(Math.clamp(entries, 128, 1024), nanoClock.getAsLong());
    this.slowRequests = slowRequests;
    this.nanoClock = nanoClock;
  }

  /** Returns the open streams of watches. Each stream adds and removes itself. */
  public Set<TrafficReports.WatchingCall> watching() {
    return watching;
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
