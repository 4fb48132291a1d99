package io.metastore.vertx;

import static java.util.concurrent.CompletableFuture.allOf;

import io.metastore.api.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Order of one node's calls of maps and counters. Thread-safe; never blocks.
 *
 * <p>A read waits for the earlier writes of its key, and a write for all earlier calls of its key.
 * A call without a key does so for all keys. Example: of {@code put(a)}, {@code put(b)}, {@code
 * get(a)}, {@code clear()} and {@code get(b)}, the puts run together, and {@code get(a)} follows
 * {@code put(a)}. Then comes {@code clear()}, and at last {@code get(b)}.
 *
 * <p>A write of one key does not wait for a read of the whole map, which may take long.
 */
final class CallOrder {
  /**
   * What a call uses.
   *
   * @param name the map or counter, with its folder of {@link KeyLayout}
   * @param key null for the whole map or counter
   */
  record Target(String name, @Nullable Bytes key) {}

  /** The calls of one target that have not ended. Each future completes after a kind of them. */
  private static final class Unfinished {
    // All fields are guarded by the lock.
    private CompletableFuture<Void> calls = allOf();
    private CompletableFuture<Void> writes = allOf();
    private CompletableFuture<Void> wholeWrites = allOf();
    private int count;
  }

  private final Object lock = new Object();
  // Guarded by lock. The entry of a whole map includes the calls of its keys.
  private final Map<Target, Unfinished> targets = new HashMap<>();

  /**
   * Adds a call, and returns a future that completes when the call may begin.
   *
   * @param ended the caller completes it later, also if the call fails or never begins
   */
  CompletableFuture<Void> add(Target target, boolean writes, CompletableFuture<Void> ended) {
    Target whole = new Target(target.name(), null);
    synchronized (lock) {
      CompletableFuture<Void> earlier = append(whole, writes, ended);
      Unfinished all = unfinished(whole);
      if (target.key() != null) {
        return allOf(all.wholeWrites, append(target, writes, ended));
      }
      if (writes) {
        all.wholeWrites = all.calls;
      }
      return earlier;
    }
  }

  private Unfinished unfinished(Target target) {
    return targets.computeIfAbsent(target, first -> new Unfinished());
  }

  private CompletableFuture<Void> append(
      Target target, boolean writes, CompletableFuture<Void> ended) {
    Unfinished own = unfinished(target);
    CompletableFuture<Void> earlier = writes ? own.calls : own.writes;
    own.calls = allOf(own.calls, ended);
    if (writes) {
      own.writes = allOf(own.writes, ended);
    }
    own.count++;
    var _ = ended.thenRun(() -> forget(target, own));
    return earlier;
  }

  private void forget(Target target, Unfinished own) {
    synchronized (lock) {
      if (--own.count == 0) {
        targets.remove(target);
      }
    }
  }
}
