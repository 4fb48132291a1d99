package io.metastore.spring.cloud;

import static io.metastore.spring.Applications.run;
import static io.metastore.spring.Applications.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestMember;
import io.metastore.junit.TestStore;
import io.metastore.spring.MetastoreAutoConfiguration;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import jakarta.servlet.GenericServlet;
import jakarta.servlet.Servlet;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** Applications with Spring Cloud. */
@Tag("examples")
@MetastoreTest
final class DiscoveryIT {
  private static final String DISCOVERY = "metastore.discovery.";
  private static final String[] ORDERS = {
    "spring.application.name=orders",
    DISCOVERY + "hostname=127.0.0.1",
    DISCOVERY + "stop-delay=0",
    DISCOVERY + "heartbeat.ttl=10m"
  };

  /** Web application that answers with a configured greeting. */
  @EnableAutoConfiguration
  static class Orders {
    @Bean
    @LoadBalanced
    RestClient.Builder clients() {
      return RestClient.builder();
    }

    @Bean
    @RefreshScope
    Supplier<String> greeting(@Value("${greeting:hello}") String text) {
      return () -> text;
    }

    @Bean
    @RefreshScope
    @ConfigurationProperties("basket")
    Basket basket() {
      return new Basket();
    }

    @Bean
    Servlet servlet(Supplier<String> greeting) {
      return new GenericServlet() {
        private static final long serialVersionUID = 1L;

        @Override
        public void service(ServletRequest request, ServletResponse response) throws IOException {
          response.getWriter().print(greeting.get());
        }
      };
    }

    @Bean
    StopProbe probe(Metastore store) {
      return new StopProbe(store);
    }
  }

  /** Properties in the refresh scope. */
  public static class Basket {
    private int size = 1;

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      this.size = size;
    }
  }

  /** Bean that reads the registry just before the web server begins its graceful shutdown. */
  static final class StopProbe implements SmartLifecycle {
    private final Metastore store;
    private volatile @Nullable Map<String, String> instances;

    StopProbe(Metastore store) {
      this.store = store;
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
      instances = store.registry("/services/orders").instances();
    }

    @Override
    public boolean isRunning() {
      return instances == null;
    }

    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 1023;
    }
  }

  /** Application without a web server, which starts quickly. */
  @ImportAutoConfiguration({MetastoreAutoConfiguration.class, DiscoveryAutoConfiguration.class})
  static class Plain {}

  /** Application that registers elsewhere. */
  static class WithOtherRegistry extends Plain {
    @Bean
    AutoServiceRegistration other() {
      return new AutoServiceRegistration() {};
    }
  }

  /** Application that also looks elsewhere but does not register there, as on Kubernetes. */
  static class WithOtherDiscovery extends Plain {
    @Bean
    DiscoveryClient other() {
      return new CompositeDiscoveryClient(new ArrayList<>());
    }
  }

  @Test
  void anotherDiscoveryClientKeepsTheCacheOfTheLoadBalancer(TestStore test) {
    try (ConfigurableApplicationContext context =
        run(WithOtherDiscovery.class, "metastore.remote.endpoints=" + test.endpoint())) {
      assertTrue(context.containsBean("metastoreDiscoveryClient"));
      assertNull(context.getEnvironment().getProperty("spring.cloud.loadbalancer.cache.ttl"));
    }
  }

  @Test
  void serviceIsCalledByNameWithAnEmbeddedStore() {
    serviceIsCalledByName("metastore.embedded.storage=memory");
  }

  @Test
  void serviceIsCalledByNameWithAServer(TestStore test) {
    serviceIsCalledByName("metastore.remote.endpoints=" + test.endpoint());
  }

  @Test
  void serviceIsCalledByNameWithEtcd(@TempDir Path folder) throws IOException {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    try (Etcd etcd = Etcd.start(folder)) {
      serviceIsCalledByName("metastore.remote.endpoints=" + etcd.endpoint());
    }
  }

  private static void serviceIsCalledByName(String where) {
    StopProbe probe;
    try (ConfigurableApplicationContext context =
        run(
            Orders.class,
            with(
                ORDERS,
                where,
                "spring.config.import=metastore:",
                "spring.main.web-application-type=servlet",
                "server.address=127.0.0.1",
                "server.port=0"))) {
      probe = context.getBean(StopProbe.class);
      Metastore store = context.getBean(Metastore.class);
      RestClient client = context.getBean("clients", RestClient.Builder.class).build();
      Supplier<String> call =
          () -> String.valueOf(client.get().uri("http://orders/").retrieve().body(String.class));
      assertEquals("hello", Await.answer("a call by name", call));
      assertEquals(
          List.of("orders"),
          context.getBean(ReactiveDiscoveryClient.class).getServices().collectList().block());
      assertEquals(
          "100ms", context.getEnvironment().getProperty("spring.cloud.loadbalancer.cache.ttl"));

      store.put("/config/orders.properties", "greeting=welcome\nbasket.size=5");
      Await.until("the new greeting", () -> call.get().equals("welcome"));
      assertEquals(5, context.getBean("basket", Basket.class).getSize());
      context.getBean(ContextRefresher.class).refresh();
      assertEquals("welcome", call.get(), "Spring Cloud's own refresh keeps the import");

      String key =
          "/services/orders/127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
      KeyValue entry = store.get(key).orElseThrow();
      assertEquals(Duration.ofMinutes(10), store.leaseStatus(entry.lease()).orElseThrow().ttl());
      store.revokeLease(entry.lease());
      Await.until("a new registration", () -> store.get(key).isPresent());
    }
    assertEquals(Map.of(), probe.instances, "the instance has left before its web server stops");
  }

  @Test
  void propertiesDescribeTheInstanceAndBadKeysAreIgnored(TestStore test) {
    try (ConfigurableApplicationContext context =
        run(
            Plain.class,
            with(
                ORDERS,
                "metastore.remote.endpoints=" + test.endpoint(),
                DISCOVERY + "prefix=/team",
                DISCOVERY + "service-name=billing",
                DISCOVERY + "instance-id=a/1",
                DISCOVERY + "prefer-ip-address=true",
                DISCOVERY + "ip-address=::1",
                DISCOVERY + "port=8443",
                DISCOVERY + "scheme=https",
                DISCOVERY + "instance-zone=east",
                DISCOVERY + "metadata.a.b=x&y=%z ä"))) {
      Metastore store = context.getBean(Metastore.class);
      for (String value : List.of("", "host:80", "http://host", "http://host:1?%", "a b")) {
        store.put("/team/billing/" + value, value);
      }
      store.put("/team/no-id", "http://127.0.0.1:1");
      store.put("/team/billing-2/by-hand", "http://app_1:80");
      DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
      assertEquals(List.of("billing-2", "billing"), discovery.getServices());
      Map<String, String> metadata = Map.of("a.b", "x&y=%z ä", "zone", "east");
      List<ServiceInstance> found = discovery.getInstances("billing");
      assertEquals(
          List.of(new DefaultServiceInstance("a/1", "billing", "[::1]", 8443, true, metadata)),
          found);
      assertEquals(URI.create("https://[::1]:8443"), found.getFirst().getUri());

      StoredServices registry = context.getBean(StoredServices.class);
      OwnInstance self = context.getBean(OwnInstance.class);
      registry.setStatus(self, "OUT_OF_SERVICE");
      assertEquals("OUT_OF_SERVICE", registry.getStatus(self));
      Await.until("the removal", () -> discovery.getInstances("billing").isEmpty());
      registry.setStatus(self, "UP");
      assertEquals("UP", registry.getStatus(self));
      Await.until("the return", () -> discovery.getInstances("billing").equals(found));
      assertThrows(IllegalArgumentException.class, () -> registry.setStatus(self, "TIRED"));
    }
  }

  @Test
  void applicationStartsWithoutTheStoreAndKeepsItsInstancesInAnOutage(TestStore test) {
    TestMember member = test.members().getFirst();
    test.pause(member);
    try (ConfigurableApplicationContext context =
        run(
            Plain.class,
            with(
                ORDERS,
                "metastore.remote.endpoints=" + test.endpoint(),
                "metastore.request-timeout=500ms",
                DISCOVERY + "prefix=/late/",
                DISCOVERY + "port=1"))) {
      DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
      assertEquals(List.of(), discovery.getInstances("orders"));
      test.resume(member);
      Await.until("the registration", () -> discovery.getInstances("orders").size() == 1);
      test.pause(member);
      assertEquals(List.of("orders"), discovery.getServices());
      test.resume(member);
    } finally {
      test.resume(member);
    }
  }

  @Test
  void registrationCanBeTurnedOffAndGivesWayToAnotherRegistry(TestStore test) {
    String[] base =
        with(
            ORDERS,
            "metastore.remote.endpoints=" + test.endpoint(),
            DISCOVERY + "prefix=/off/",
            DISCOVERY + "port=1");
    Map.of(
            DISCOVERY + "register=false",
            true,
            "spring.cloud.service-registry.auto-registration.enabled=false",
            true,
            DISCOVERY + "enabled=false",
            false,
            "spring.cloud.discovery.enabled=false",
            false)
        .forEach(
            (property, discovers) -> {
              try (ConfigurableApplicationContext context =
                  run(Plain.class, with(base, property))) {
                assertEquals(Map.of(), test.client().registry("/off").instances(), property);
                assertEquals(discovers, context.containsBean("metastoreDiscoveryClient"), property);
              }
            });
    try (ConfigurableApplicationContext context = run(WithOtherRegistry.class, base)) {
      assertFalse(context.containsBean("metastoreServiceRegistry"));
      assertFalse(context.containsBean("metastoreReactiveDiscoveryClient"));
      assertNull(context.getEnvironment().getProperty("spring.cloud.loadbalancer.cache.ttl"));
    }
    Throwable failure =
        assertThrows(
            RuntimeException.class,
            () -> run(Plain.class, with(base, DISCOVERY + "service-name=a/b")));
    String message = String.valueOf(Objects.requireNonNull(failure.getCause()).getMessage());
    assertTrue(message.contains("the service name a/b has a slash"), message);
  }
}
