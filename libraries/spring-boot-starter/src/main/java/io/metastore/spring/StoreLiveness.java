package io.metastore.spring;

import io.metastore.api.Metastore;
import io.metastore.api.host.TaskErrors;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/** Breaks the application's liveness when its embedded store has stopped for good. Thread-safe. */
final class StoreLiveness implements ApplicationListener<ApplicationReadyEvent> {
  private final Metastore store;
  private final ConfigurableApplicationContext context;

  private StoreLiveness(Metastore store, ConfigurableApplicationContext context) {
    this.store = store;
    this.context = context;
  }

  /** Watches a store until it is closed. */
  static void watch(Metastore store, ConfigurableApplicationContext context) {
    StoreLiveness liveness = new StoreLiveness(store, context);
    context.addApplicationListener(liveness);
    // A platform thread needs no carrier of the application. It ends with the store.
    Thread.ofPlatform()
        .daemon()
        .name("metastore-liveness")
        .start(TaskErrors.restarting(liveness::awaitEnd));
  }

  private void awaitEnd() {
    try {
      store.awaitEnd();
      report();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reports again, because Boot calls every application live at the end of its start. */
  @Override
  public void onApplicationEvent(ApplicationReadyEvent ready) {
    report();
  }

  private void report() {
    if (context.isActive()) {
      store
          .failure()
          .ifPresent(
              cause -> AvailabilityChangeEvent.publish(context, cause, LivenessState.BROKEN));
    }
  }
}
