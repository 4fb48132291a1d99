package io.metastore.protocol.history;

import io.metastore.protocol.history.Restoration.Effect;
import io.metastore.protocol.history.Restoration.KeyStep;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The steps of a restore that a short preview shows. Those that destroy a value come first, so that
 * many harmless steps do not hide them. Belongs to one thread.
 *
 * @param <T> the form in which a step is shown
 */
public final class RestoreSample<T> {
  private static final List<Effect> GRAVEST_FIRST =
      List.of(Effect.DELETE, Effect.UPDATE, Effect.CREATE, Effect.KEEP_NEW, Effect.SKIP_LEASED);

  private final Map<Effect, List<T>> kept = new EnumMap<>(Effect.class);
  private final int stepsMax;
  private final Function<KeyStep, T> form;

  /** Creates an empty sample. It keeps only the form of a step, because values may be large. */
  public RestoreSample(int stepsMax, Function<KeyStep, T> form) {
    this.stepsMax = stepsMax;
    this.form = form;
  }

  /** Takes the next step in key order. */
  public void add(KeyStep step) {
    List<T> alike = kept.computeIfAbsent(step.effect(), effect -> new ArrayList<>());
    if (alike.size() < stepsMax) {
      alike.add(form.apply(step));
    }
  }

  /** Returns the steps to show. */
  public List<T> steps() {
    return GRAVEST_FIRST.stream()
        .flatMap(effect -> kept.getOrDefault(effect, List.of()).stream())
        .limit(stepsMax)
        .toList();
  }
}
