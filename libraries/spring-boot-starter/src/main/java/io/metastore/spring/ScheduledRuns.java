package io.metastore.spring;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.TaskExecutionOutcome;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;

/**
 * Tells whether a scheduled job runs. A task knows only the outcome of its latest run. With virtual
 * threads runs overlap, so a short run would hide a long one. Therefore this class also observes
 * each run of a method. Thread-safe.
 */
final class ScheduledRuns implements ObservationHandler<ScheduledTaskObservationContext> {
  private final Set<Observation.Context> running = ConcurrentHashMap.newKeySet();
  private final List<ScheduledTask> tasks = new CopyOnWriteArrayList<>();

  /**
   * Observes the runs from now on.
   *
   * @param others the application's registries, one of which Boot may still give to the registrar
   */
  void observe(ScheduledTaskRegistrar registrar, Stream<ObservationRegistry> others) {
    ObservationRegistry used = registrar.getObservationRegistry();
    if (used == null) {
      used = ObservationRegistry.create();
      registrar.setObservationRegistry(used);
    }
    Stream.concat(Stream.of(used), others)
        .distinct()
        .forEach(registry -> registry.observationConfig().observationHandler(this));
  }

  /** Adds tasks whose runs may not be observed: those of code, or all if observations are off. */
  void add(Collection<ScheduledTask> scheduled) {
    tasks.addAll(scheduled);
  }

  boolean any() {
    return !running.isEmpty()
        || tasks.stream()
            .map(task -> task.getTask().getLastExecutionOutcome().status())
            .anyMatch(TaskExecutionOutcome.Status.STARTED::equals);
  }

  @Override
  public boolean supportsContext(Observation.Context context) {
    return context instanceof ScheduledTaskObservationContext;
  }

  @Override
  public void onStart(ScheduledTaskObservationContext run) {
    running.add(run);
  }

  @Override
  public void onStop(ScheduledTaskObservationContext run) {
    running.remove(run);
  }
}
