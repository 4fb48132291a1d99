package io.metastore.api.recipe;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The {@link QueueView}s of one store. A call that waits alone gets none: if each of many programs
 * followed the whole queue, each release would wake them all. Thread-safe.
 */
final class QueueViews {
  // Both by the keys of the queue, with its namespaces.
  private final Map<QueueKeys, Integer> calls = new ConcurrentHashMap<>();
  private final Map<QueueKeys, QueueView> views = new ConcurrentHashMap<>();

  /** Runs a wait, with a view of the queue if other calls wait there too. */
  <T> T during(RecipeHost store, QueueKeys queue, Function<Optional<QueueView>, T> wait) {
    QueueKeys whole = new QueueKeys(store.wholeKey(queue.prefix()), queue.form());
    boolean alone = calls.merge(whole, 1, Integer::sum) == 1;
    try {
      return wait.apply(
          alone
              ? Optional.empty()
              : Optional.of(views.computeIfAbsent(whole, first -> start(store, whole))));
    } finally {
      calls.computeIfPresent(whole, (key, count) -> count == 1 ? null : count - 1);
    }
  }

  private QueueView start(RecipeHost store, QueueKeys whole) {
    QueueView view = new QueueView(whole);
    Background.start(
        "queue",
        () -> {
          try {
            view.follow(store.wholeStore());
          } finally {
            views.remove(whole, view);
          }
        });
    return view;
  }

  void endAll() {
    views.values().forEach(QueueView::end);
  }
}
