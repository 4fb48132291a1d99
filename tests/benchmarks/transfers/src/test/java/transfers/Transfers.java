package transfers;

import io.metastore.api.Codec;
import io.metastore.api.Metastore;
import io.metastore.api.TypedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Transfers among accounts, as {@code stm/main.go} makes them. A missing account has the balance 0.
 *
 * @param touched number of accounts in one transfer
 * @param together true if one request reads these accounts
 */
record Transfers(Metastore store, String prefix, int accounts, int touched, boolean together) {
  private TypedKeys<Long> balances() {
    return store.typed(prefix, Codec.DECIMAL);
  }

  /** The first account pays one unit to each of the others. */
  void transfer() {
    List<String> ids = new ArrayList<>();
    while (ids.size() < touched) {
      String id = Integer.toString(ThreadLocalRandom.current().nextInt(accounts));
      if (!ids.contains(id)) {
        ids.add(id);
      }
    }
    TypedKeys<Long> balances = balances();
    store.transactWithoutResult(
        tx -> {
          if (together) {
            tx.prefetch(balances, ids);
          }
          for (int i = 0; i < touched; i++) {
            long change = i == 0 ? 1 - touched : 1;
            tx.put(balances, ids.get(i), tx.get(balances, ids.get(i)).orElse(0L) + change);
          }
        });
  }

  void requireBalance() {
    long sum = balances().list().values().stream().mapToLong(Long::longValue).sum();
    if (sum != 0) {
      throw new IllegalStateException("the accounts below " + prefix + " add up to " + sum);
    }
  }
}
