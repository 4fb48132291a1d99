package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Whole keys of a work queue. {@code NAME/queue/items/ID} has the value of an item. While a worker
 * has the item, {@code NAME/queue/claims/ID} exists, on the worker's lease.
 *
 * @param all the prefix of all keys of the queue
 * @param items the prefix of the items
 * @param claims the prefix of the claims
 */
record WorkKeys(Bytes all, Bytes items, Bytes claims) {
  private static final AtomicLong LAST_MICROS = new AtomicLong();

  static WorkKeys of(RecipeHost store, String name) {
    Bytes all = store.wholeKey(Bytes.of(name + "/queue/"));
    return new WorkKeys(all, all.concat(Bytes.of("items/")), all.concat(Bytes.of("claims/")));
  }

  /** Returns the key for a new item, which sorts after all that this program has made before. */
  Bytes newItem() {
    long now = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    long micros = LAST_MICROS.updateAndGet(last -> Math.max(last + 1, now));
    HexFormat hex = HexFormat.of();
    return item(
        Bytes.of(
            hex.toHexDigits(micros) + hex.toHexDigits(ThreadLocalRandom.current().nextLong())));
  }

  Bytes item(Bytes id) {
    return items.concat(id);
  }

  Bytes claim(Bytes id) {
    return claims.concat(id);
  }

  Keys allItems() {
    return Keys.prefix(items);
  }

  /** Returns the id in the key of an item or a claim. */
  Bytes id(Bytes key) {
    return Bytes.copyOf(
        key.asByteBuffer().position((key.startsWith(items) ? items : claims).size()));
  }
}
