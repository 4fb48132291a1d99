package io.metastore.spring.config;

import static io.metastore.spring.Applications.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestStore;
import io.metastore.spring.store.SetupException;
import io.metastore.testkit.Await;
import jakarta.validation.constraints.Min;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.validation.annotation.Validated;

/** Imports from a remote store, and their changes. */
@MetastoreTest
final class RefreshIT {
  @Validated
  @ConfigurationProperties("shop")
  static class Shop {
    private final Map<String, Integer> prices = new ConcurrentHashMap<>();
    private volatile String title = "default";

    @Min(1) private volatile int size = 1;

    Map<String, Integer> getPrices() {
      return prices;
    }

    String getTitle() {
      return title;
    }

    void setTitle(String title) {
      this.title = title;
    }

    int getSize() {
      return size;
    }

    void setSize(int size) {
      this.size = size;
    }
  }

  @ConfigurationProperties("fixed")
  record Fixed(int count) {}

  @EnableAutoConfiguration
  @EnableConfigurationProperties({Shop.class, Fixed.class})
  static class Application {
    final Queue<Set<String>> changes = new ConcurrentLinkedQueue<>();

    @EventListener
    void changed(MetastoreConfigChangedEvent event) {
      changes.add(event.names());
      if (event.names().contains("poison")) {
        throw new NoClassDefFoundError("a listener that fails");
      }
    }

    Set<String> next() {
      Await.until("an event", () -> !changes.isEmpty());
      return changes.remove();
    }
  }

  private static ConfigurableApplicationContext start(TestStore store, String folder) {
    return run(
        Application.class,
        "metastore.remote.endpoints=" + store.endpoint(),
        "spring.config.import=metastore:" + folder,
        "spring.profiles.active=prod",
        "shop.prices.tea=${tea:9}");
  }

  @Test
  void changesReachEnvironmentBeansLogAndListenersOrAreRefusedAsAWhole(TestStore test) {
    Metastore store = test.client();
    String document = "/a/application-prod.yaml";
    store.put(document, "shop: {title: first, prices.milk: 2}\nlogging.level.shop: trace");
    try (ConfigurableApplicationContext context = start(test, "/a/")) {
      Shop shop = context.getBean(Shop.class);
      Application events = context.getBean(Application.class);
      assertEquals("first", shop.getTitle());
      assertEquals(Map.of("milk", 2, "tea", 9), shop.getPrices());
      assertTrue(LoggerFactory.getLogger("shop").isTraceEnabled());

      store.txn(
          Txn.when().then(Put.of(document, "shop.size: 5"), Put.of("/a/application/tea", "3")));
      assertEquals(
          Set.of("shop.title", "shop.prices.milk", "logging.level.shop", "shop.size", "tea"),
          events.next());
      assertEquals(List.of("default", 5), List.of(shop.getTitle(), shop.getSize()));
      assertEquals(Map.of("tea", 3), shop.getPrices());
      assertNull(context.getEnvironment().getProperty("shop.title"));
      assertFalse(LoggerFactory.getLogger("shop").isTraceEnabled());

      ImportedConfiguration imports = context.getBean(ImportedConfiguration.class);
      for (List<String> bad :
          List.of(
              List.of("shop.size: SECRET", "shop.size (metastore:" + document + " - 2:"),
              List.of("shop.size: 0", "shop.size is invalid"),
              List.of("fixed.count: x", "fixed.count"),
              List.of("logging.level.shop: loud", "logging.level.shop"),
              List.of("[", "line 2"))) {
        store.put(document, "shop.title: refused\n" + bad.get(0));
        Await.until(bad.get(1), () -> imports.problems().toString().contains(bad.get(1)));
        assertFalse(imports.problems().toString().contains("SECRET"));
        assertEquals("default", shop.getTitle());
        assertEquals("5", context.getEnvironment().getProperty("shop.size"));
      }

      store.put(document, "shop.size: 5\npoison: x");
      assertEquals(Set.of("poison"), events.next());
      assertEquals(List.of(), imports.problems());

      test.members().getFirst().restart();
      Await.answer("a put", () -> store.put("/a/application/shop/title", "last"));
      assertEquals(Set.of("shop.title"), events.next());
      assertEquals("last", shop.getTitle());
    }
  }

  @Test
  void malformedDocumentStopsTheStart(TestStore test) {
    Await.answer("a put", () -> test.client().put("/b/application.yaml", "["));
    String message = assertThrows(SetupException.class, () -> start(test, "/b/")).description();
    assertTrue(message.contains("/b/application.yaml"), message);
  }

  @Test
  void placeholdersFollowThePropertiesThatTheyName(TestStore test) {
    Metastore store = test.client();
    Await.answer("a put", () -> store.put("/c/application/shop.title", "${host.${the-zone}:none}"));
    store.put("/c/application/theZone", "east");
    store.put("/c/application/host.east", "first");
    try (ConfigurableApplicationContext context = start(test, "/c/,optional:metastore:/d/")) {
      Shop shop = context.getBean(Shop.class);
      Application events = context.getBean(Application.class);
      for (List<String> step :
          List.of(
              List.of("/c/application/host.east", "second", "second"),
              List.of("/c/application/theZone", "west", "none"),
              List.of("/d/application/host.west", "${alias:unset}", "unset"),
              List.of("/c/application/alias", "third", "third"),
              List.of("/c/application/alias", "fourth", "fourth"))) {
        store.put(step.get(0), step.get(1));
        events.next();
        assertEquals(step.get(2), shop.getTitle());
      }
      store.delete("/c/application/alias");
      events.next();
      assertEquals("unset", shop.getTitle());

      ImportedConfiguration imports = context.getBean(ImportedConfiguration.class);
      store.put("/c/application/shop.size", "${limit}");
      Await.until("a refusal", () -> !imports.problems().isEmpty());
      store.put("/d/application/limit", "7");
      Await.until("the refused change is applied", () -> shop.getSize() == 7);
      store.put("/d/application/limit", "0");
      Await.until("a refusal", () -> imports.problems().toString().contains("shop.size"));
    }
  }
}
