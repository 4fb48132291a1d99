package io.metastore.spring.cloud;

import io.metastore.spring.store.DiscoveryProperties;
import io.metastore.spring.store.SetupException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Registration of this application while its web server runs and Boot reports it as ready. It has
 * the default phase, which is the highest. So it starts after the web server, and stops before the
 * server's graceful shutdown.
 *
 * <p>Spring Cloud's {@code AbstractAutoServiceRegistration} is of no use here, because it
 * deregisters only after the web server has stopped.
 */
final class SelfRegistration
    implements AutoServiceRegistration,
        SmartLifecycle,
        ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {
  private static final Logger LOG = LoggerFactory.getLogger(SelfRegistration.class);

  private final StoredServices registry;
  private final OwnInstance instance;
  private final ManualRegistration manual;
  private final DiscoveryProperties properties;
  private final ApplicationContext context;
  private final boolean portIsFixed;
  private final Object changing = new Object();
  // All written under changing.
  private volatile boolean running;
  private boolean ready;
  private volatile long callersKnowAtNanos = System.nanoTime();

  SelfRegistration(
      StoredServices registry,
      OwnInstance instance,
      ManualRegistration manual,
      DiscoveryProperties properties,
      ApplicationContext context) {
    this.registry = registry;
    this.instance = instance;
    this.manual = manual;
    this.properties = properties;
    this.context = context;
    this.portIsFixed = instance.getPort() > 0;
    // Only a context that SpringApplication has started ever reports its readiness.
    this.ready = !context.containsLocalBean("springApplicationArguments");
  }

  @Override
  public void start() {
    if (!portIsFixed) {
      instance.setPort(context.getEnvironment().getProperty("local.server.port", Integer.class, 0));
    }
    if (!properties.register() || instance.getPort() <= 0) {
      return;
    }
    if (!manual.isSeen()) {
      prepare();
      change(() -> running = true);
    }
    manual.whenSeen(this::stepBack);
  }

  @Override
  public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
    change(() -> ready = event.getState() == ReadinessState.ACCEPTING_TRAFFIC);
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  private void stepBack() {
    change(() -> running = false);
    LOG.info(
        "This instance of {} registers itself, so the starter does not register it. Set metastore.discovery.register=true to have both entries",
        instance.getServiceId());
  }

  private void prepare() {
    context.publishEvent(new InstancePreRegisteredEvent(this, instance));
    try {
      StoredServices.check(instance);
    } catch (IllegalArgumentException e) {
      throw new SetupException(
          "This application cannot register: " + e.getMessage() + ".",
          "Check spring.application.name and metastore.discovery.*.");
    }
  }

  /** Changes the state, and then registers or removes the instance as the new state demands. */
  private void change(Runnable step) {
    synchronized (changing) {
      boolean wasRunning = running;
      boolean wasOffered = running && ready;
      step.run();
      if (running && ready) {
        if (!wasOffered && !registry.isOutOfService(instance)) {
          register();
        }
      } else if (wasRunning) {
        leave();
      }
    }
  }

  private void leave() {
    boolean wasKnown = registry.has(instance);
    registry.deregister(instance);
    if (wasKnown) {
      callersKnowAtNanos = System.nanoTime() + properties.stopDelay().toNanos();
    }
  }

  private void register() {
    registry.register(instance);
    LOG.info("This instance of {} registers as {}", instance.getServiceId(), instance.getUri());
    context.publishEvent(new InstanceRegisteredEvent<>(this, properties));
  }

  @Override
  public void stop() {
    change(() -> running = false);
    // There is no condition to wait for: callers do not report that they have seen the removal.
    long end = callersKnowAtNanos;
    while (end - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}
