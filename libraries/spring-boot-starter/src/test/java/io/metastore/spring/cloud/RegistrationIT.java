package io.metastore.spring.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import io.metastore.api.Metastore;
import io.metastore.spring.Applications;
import io.metastore.spring.store.DiscoveryProperties;
import io.metastore.spring.store.InstanceProperties;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.StandardEnvironment;

/** When an instance is offered to callers, and with which URL. */
@Tag("examples")
final class RegistrationIT {
  static class WithWarmUp extends DiscoveryIT.Plain {
    @Bean
    ApplicationRunner warmUp(Metastore store) {
      return arguments -> assertFalse(isOffered(store));
    }
  }

  private static boolean isOffered(Metastore store) {
    return !store.registry("/services/application").instances().isEmpty();
  }

  @Test
  void onlyAReadyInstanceIsOffered() {
    try (var context =
        Applications.run(
            WithWarmUp.class,
            "metastore.embedded.storage=memory",
            "metastore.discovery.port=1",
            "metastore.discovery.heartbeat.ttl=1h")) {
      Metastore store = context.getBean(Metastore.class);
      assertTrue(isOffered(store));
      long start = System.nanoTime();
      AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);
      Await.until("the removal", () -> !isOffered(store));
      context.stop();
      assertTrue(System.nanoTime() - start >= Duration.ofMillis(500).toNanos(), "the stop-delay");

      AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
      assertFalse(isOffered(store));
      context.start();
      assertTrue(isOffered(store));

      context
          .getBean(StoredServices.class)
          .setStatus(context.getBean(OwnInstance.class), "OUT_OF_SERVICE");
      Await.until("the removal by hand", () -> !isOffered(store));
      AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);
      AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
      assertFalse(isOffered(store));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false, server.port=1",
    "true, server.ssl.bundle=web",
    "true, server.ssl.keyStore=web.p12 metastore.discovery.scheme=",
    "true, server.ssl.bundle=web server.port=1 metastore.discovery.port=1",
    "false, server.ssl.bundle=web server.port=1 metastore.discovery.port=2",
    "false, server.ssl.bundle=web server.ssl.enabled=false",
    "false, server.ssl.bundle=web metastore.discovery.scheme=http"
  })
  void theSchemeIsThatOfTheWebServer(boolean secure, String properties) {
    StandardEnvironment environment = new StandardEnvironment();
    TestPropertyValues.of(properties.split(" ", -1)).applyTo(environment);
    var instance =
        new OwnInstance(
            DiscoveryProperties.of(environment), InstanceProperties.of(environment), environment);
    assertEquals(secure, instance.isSecure());
  }

  @Test
  void onlyTheFirstLookupWaitsForAStoreThatIsAway() {
    Metastore closed = Metastore.inMemory().open();
    closed.close();
    AtomicBoolean away = new AtomicBoolean(true);
    Queue<Thread> callers = new ConcurrentLinkedQueue<>();
    MethodInterceptor outage =
        call -> {
          callers.add(Thread.currentThread());
          return away.get() ? closed.cache("") : call.proceed();
        };
    try (Metastore store = Metastore.inMemory().open()) {
      Await.answer("a put", () -> store.put("orders/a", "http://127.0.0.1:1"));
      ProxyFactory proxy = new ProxyFactory(store);
      proxy.addAdvice(outage);
      Queue<Object> events = new ConcurrentLinkedQueue<>();
      try (var catalog = new ServiceCatalog((Metastore) proxy.getProxy(), events::add)) {
        assertEquals(List.of(), catalog.names());
        assertEquals(List.of(), catalog.instances("orders"));
        assertEquals(1, Collections.frequency(callers, Thread.currentThread()));
        away.set(false);
        Await.until("the event for a gateway", () -> !events.isEmpty());
        assertEquals(List.of("orders"), catalog.names());
      }
    }
  }
}
