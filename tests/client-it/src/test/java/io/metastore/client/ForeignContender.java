package io.metastore.client;

import io.metastore.api.Metastore;
import io.metastore.api.Put;
import java.time.Duration;

/** Key in a queue, as another program has it: named by its lease, and on that lease. */
final class ForeignContender {
  private ForeignContender() {}

  static void join(Metastore store, String name, long lease, String value) {
    store.grantLease(lease, Duration.ofHours(1));
    store.put(Put.of(name + "/" + Long.toHexString(lease), value).withLease(lease));
  }
}
