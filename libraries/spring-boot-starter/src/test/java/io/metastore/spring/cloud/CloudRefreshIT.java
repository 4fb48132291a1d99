package io.metastore.spring.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.metastore.api.Metastore;
import io.metastore.spring.Applications;
import io.metastore.spring.config.ImportedConfiguration;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClientsProperties;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Changes of the imported configuration in applications with Spring Cloud. */
@Tag("examples")
final class CloudRefreshIT {
  private static final String IMPORT = "spring.config.import=metastore:";
  private static final String DOCUMENT = "/config/application.properties";

  /** Properties that count their initializations. */
  static class Shop implements InitializingBean {
    private String title = "default";
    private int initializations;

    void setTitle(String title) {
      this.title = title;
    }

    @Override
    public void afterPropertiesSet() {
      initializations++;
    }

    @Override
    public String toString() {
      return title + " " + initializations;
    }
  }

  static class Pool extends Shop implements AutoCloseable {
    @Override
    public void close() {}
  }

  /** Properties without an initialization. */
  static class Doors {
    private volatile List<String> banned = List.of();

    List<String> getBanned() {
      return banned;
    }

    void setBanned(List<String> banned) {
      this.banned = banned;
    }
  }

  @EnableAutoConfiguration
  static class Application {
    final Queue<Object> events = new ConcurrentLinkedQueue<>();

    @Bean
    @ConfigurationProperties("shop")
    Shop shop() {
      return new Shop();
    }

    @Bean
    @ConfigurationProperties("other")
    Shop other() {
      return new Shop();
    }

    @Bean
    @ConfigurationProperties("pool")
    Pool pool() {
      return new Pool();
    }

    @Bean
    @ConfigurationProperties("doors")
    Doors doors() {
      return new Doors();
    }

    @EventListener
    void changed(EnvironmentChangeEvent event) {
      events.add(event.getKeys());
    }

    @EventListener(RefreshScopeRefreshedEvent.class)
    void refreshed() {
      events.add("scope");
    }
  }

  @Test
  void aChangeReachesSpringCloudsBeansAndListeners() {
    try (var context =
        Applications.run(Application.class, IMPORT, "metastore.embedded.storage=memory")) {
      Metastore store = context.getBean(Metastore.class);
      Queue<Object> events = context.getBean(Application.class).events;
      var balancer = context.getBean(LoadBalancerClientsProperties.class);
      Object shop = context.getBean("shop");
      String hint = "spring.cloud.loadbalancer.hint.orders";

      store.put(DOCUMENT, "shop.title=new\npool.title=new\n" + hint + "=east");
      Await.until("the refresh", () -> events.contains("scope"));
      assertEquals("new 1", shop.toString());
      assertEquals("east", balancer.getHint().get("orders"));
      assertEquals(List.of(Set.of("shop.title", "pool.title", hint), "scope"), List.copyOf(events));

      store.delete(DOCUMENT);
      Await.until("the second refresh", () -> events.size() == 4);
      assertNull(balancer.getHint().get("orders"));
      assertEquals("default 1", shop.toString());
      assertEquals("default 1", context.getBean("pool").toString());

      store.put(DOCUMENT, "doors.banned=thief");
      Await.until("the third refresh", () -> events.size() == 6);
      Iterator<String> reader = context.getBean("doors", Doors.class).getBanned().iterator();
      store.put(DOCUMENT, "doors.banned=thief\ndoors.colour=red");
      Await.until("the fourth refresh", () -> events.size() == 8);
      assertEquals("thief", reader.next(), "a list is not filled again under its reader");
    }
  }

  @Test
  void springCloudsOwnRefreshReplacesBeansAndBindsTheOthers(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("own.properties"), IMPORT + "\ndoors.banned=a");
    try (var context =
        Applications.run(
            Application.class,
            "spring.config.import=file:" + file,
            "metastore.embedded.storage=memory")) {
      Object shop = context.getBean("shop");
      Doors doors = context.getBean(Doors.class);
      Files.writeString(file, IMPORT + "\nshop.title=file\npool.title=file");
      context.getBean(ContextRefresher.class).refresh();
      assertEquals("file 1", shop.toString());
      assertEquals(List.of(), doors.getBanned());
      assertEquals("default 1", context.getBean("other").toString());
      assertEquals("file 2", context.getBean("pool").toString());

      context.getBean(Metastore.class).put(DOCUMENT, "shop.title=stored");
      Await.until("the stored title", () -> shop.toString().equals("stored 1"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void storedValueOverridesAnEncryptedOneAlsoAfterSpringCloudsOwnRefresh(
      boolean bootstrap, @TempDir Path folder) throws IOException {
    String cipher = "{cipher}" + new EncryptorFactory().create("key").encrypt("secret");
    Files.writeString(
        folder.resolve("own.properties"),
        String.join("\n", IMPORT, "shop.title=" + cipher, "packaged=" + cipher));
    try (var context =
        Applications.run(
            Application.class,
            "spring.config.import=file:" + folder.resolve("own.properties"),
            "metastore.embedded.storage=memory",
            "metastore.request-timeout=60s",
            "encrypt.key=key",
            "spring.cloud.bootstrap.enabled=" + bootstrap)) {
      Environment environment = context.getEnvironment();
      context.getBean(Metastore.class).put(DOCUMENT, "shop.title=newer\nstored=" + cipher);
      Await.until("the change", () -> context.getBean(ImportedConfiguration.class).applied() > 0);
      context.getBean(ContextRefresher.class).refresh();
      assertEquals("newer 1", context.getBean("shop").toString());
      assertEquals("secret", environment.getProperty("stored"));
      assertEquals("secret", environment.getProperty("packaged"));
    }
  }

  @Test
  void aRefreshWithABootstrapContextKeepsTheImport(@TempDir Path folder) {
    String directory = "metastore.embedded.directory=" + folder;
    try (var earlier = Applications.run(Applications.Small.class, directory)) {
      earlier.getBean(Metastore.class).put(DOCUMENT, "shop.title=stored");
    }
    try (var context =
        Applications.run(
            Application.class,
            IMPORT,
            directory,
            "metastore.request-timeout=60s",
            "spring.cloud.bootstrap.enabled=true")) {
      context.getBean(ContextRefresher.class).refresh();
      assertEquals("stored", context.getEnvironment().getProperty("shop.title"));
      context.getBean(Metastore.class).put(DOCUMENT, "other.title=stored");
      Await.until("the change", () -> context.getEnvironment().containsProperty("other.title"));
      assertNull(context.getEnvironment().getProperty("shop.title"));
    }
  }
}
