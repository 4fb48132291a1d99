package io.metastore.api.recipe;

import io.metastore.api.Lease;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.RecipeSlot;
import io.metastore.api.host.RenewedLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * State that the recipes of one store share: spare leases, pending additions to counters, the turns
 * of transactions, the candidates of elections, and the calls that wait in queues (ADR 62).
 * Thread-safe.
 */
final class RecipeSession implements RecipeSlot.Content {
  /** Longest time for which waiters delay the close of a store that does not answer. */
  private static final Duration WAITERS_DELAY_MAX = Duration.ofSeconds(10);

  /** Likewise for spare leases, which block nobody if they stay until their TTL ends. */
  private static final Duration SPARES_DELAY_MAX = Duration.ofSeconds(1);

  private final RecipeSlot slot;
  private final SpareLeases spares;
  private final Additions additions;
  private final WorkQueues workQueues;
  private final QueueViews views = new QueueViews();
  private final KeyTurns turns = new KeyTurns();
  // By the task that wakes a contender. A future completes when that contender has won or has left.
  private final Map<Runnable, CompletableFuture<Void>> waiters = new ConcurrentHashMap<>();
  private final Set<Candidature> candidatures = ConcurrentHashMap.newKeySet();

  private RecipeSession(RecipeSlot slot) {
    this.slot = slot;
    additions = new Additions(slot);
    spares = new SpareLeases(slot);
    workQueues = new WorkQueues(slot);
  }

  static RecipeSession of(RecipeHost store) {
    return (RecipeSession) store.recipeSlot().content(RecipeSession::new);
  }

  SpareLeases spares() {
    return spares;
  }

  QueueViews views() {
    return views;
  }

  WorkQueues workQueues() {
    return workQueues;
  }

  KeyTurns turns() {
    return turns;
  }

  Additions additions() {
    return additions;
  }

  /** Runs the wait of a contender, with its clean-up. The store stays open until both are done. */
  <T> T whileOpen(Runnable wake, Supplier<T> wait) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    // Before the wait calls requireOpen(): either that throws, or beforeClose() sees the contender.
    waiters.put(wake, done);
    try {
      return FunctionScope.outside(wait);
    } finally {
      waiters.remove(wake);
      done.complete(null);
    }
  }

  /** Makes the close of the store end a candidature first. Throws if that close has begun. */
  void add(Candidature candidature) {
    // In this order: either requireOpen() throws, or beforeClose() sees the candidature.
    candidatures.add(candidature);
    requireOpen();
  }

  void remove(Candidature candidature) {
    candidatures.remove(candidature);
  }

  /** See {@link RecipeSlot#resignBy}. */
  void resign(Lease ofLeader) {
    if (ofLeader instanceof RenewedLease renewed) {
      slot.resign(renewed);
    } else {
      ofLeader.close();
    }
  }

  boolean isClosing() {
    return slot.isClosing();
  }

  /** Throws once the store has begun to close. */
  void requireOpen() {
    if (slot.isClosing()) {
      throw new RefusedException(ErrorCode.STOPPED, "the store is closed");
    }
  }

  @Override
  public void beforeClose() {
    long began = System.nanoTime();
    List<Candidature> ending = List.copyOf(candidatures);
    ending.forEach(Candidature::askAsLoss);
    List<CompletableFuture<Void>> leaving = new ArrayList<>(waiters.values());
    waiters.keySet().forEach(Runnable::run);
    views.endAll();
    // If the store does not answer, what is left ends with the TTL of its lease.
    Background.await(spares.closeAll(), SPARES_DELAY_MAX);
    Background.await(
        CompletableFuture.allOf(leaving.toArray(CompletableFuture<?>[]::new)), WAITERS_DELAY_MAX);
    Background.despiteInterrupt(
        () -> {
          ending.forEach(each -> each.awaitCallbacks(began));
          long stopped = System.nanoTime();
          ending.forEach(each -> each.awaitRevocation(stopped));
        });
  }
}
