package io.metastore.app.account;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Accounts of the callers of one member. Thread-safe. */
public final class Accounts {
  private static final int ACCOUNTS_MAX = 4096;

  private final Map<CallOrigin, Account> accounts = new ConcurrentHashMap<>();
  private final Account others = new Account(new CallOrigin(null, "", 0));

  /** Returns the account of a caller. Callers beyond the limit share one. */
  public Account of(CallOrigin origin) {
    Account known = accounts.get(origin);
    if (known != null) {
      return known;
    }
    if (accounts.size() >= ACCOUNTS_MAX) {
      accounts.values().removeIf(account -> account.openCalls().get() == 0);
    }
    return accounts.size() < ACCOUNTS_MAX ? accounts.computeIfAbsent(origin, Account::new) : others;
  }
}
