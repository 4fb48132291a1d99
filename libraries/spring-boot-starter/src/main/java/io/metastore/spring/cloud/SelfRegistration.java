package io.metastore.spring.cloud;

import io.metastore.spring.store.DiscoveryProperties;
import io.metastore.spring.store.SetupException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Registration of this application while its web server runs. It has the default phase, which is
 * the highest. So it starts after the web server, and stops before the server's graceful shutdown.
 *
 * <p>Spring Cloud's {@code AbstractAutoServiceRegistration} is of no use here, because it
 * deregisters only after the web server has stopped.
 */
final class SelfRegistration implements AutoServiceRegistration, SmartLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(SelfRegistration.class);

  private final StoredServices registry;
  private final OwnInstance instance;
  private final ManualRegistration manual;
  private final DiscoveryProperties properties;
  private final ApplicationContext context;
  private final boolean portIsFixed;
  // Written by the thread that starts or stops the context, or that registers manually.
  private volatile boolean running;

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
      register();
    }
    manual.whenSeen(this::stepBack);
  }

  private void stepBack() {
    running = false;
    registry.deregister(instance);
    LOG.info(
        "This instance of {} registers itself, so the starter does not register it. Set metastore.discovery.register=true to have both entries",
        instance.getServiceId());
  }

  private void register() {
    context.publishEvent(new InstancePreRegisteredEvent(this, instance));
    try {
      registry.register(instance);
    } catch (IllegalArgumentException e) {
      throw new SetupException(
          "This application cannot register: " + e.getMessage() + ".",
          "Check spring.application.name and metastore.discovery.*.");
    }
    running = true;
    LOG.info("This instance of {} registers as {}", instance.getServiceId(), instance.getUri());
    context.publishEvent(new InstanceRegisteredEvent<>(this, properties));
  }

  @Override
  public void stop() {
    running = false;
    boolean wasKnown = registry.has(instance);
    registry.deregister(instance);
    if (wasKnown) {
      // There is no condition to wait for: callers do not report that they have seen the removal.
      long end = System.nanoTime() + properties.stopDelay().toNanos();
      while (end - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}
