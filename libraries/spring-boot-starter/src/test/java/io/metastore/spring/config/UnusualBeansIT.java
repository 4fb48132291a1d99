package io.metastore.spring.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.spring.store.EarlyStore;
import io.metastore.testkit.Await;
import jakarta.annotation.PostConstruct;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.ObjectMapper;

/** Changes of beans that do more than hold values. */
@ExtendWith(OutputCaptureExtension.class)
final class UnusualBeansIT {
  private static final String DOCUMENT = "/config/application.yaml";
  private static final Metastore STORE =
      Metastore.inMemory().withRequestTimeout(Duration.ofMinutes(2)).open();

  @EnableConfigurationProperties
  static class Binding {}

  @AfterAll
  static void closeTheStore() {
    STORE.close();
  }

  private static ConfigurableApplicationContext start(Class<?> bean, String document) {
    STORE.put(DOCUMENT, document);
    SpringApplication application = new SpringApplication(Binding.class, bean);
    application.addInitializers(new EarlyStore(STORE)::register);
    return application.run("--spring.config.import=metastore:");
  }

  /** Returns the reasons for a refusal. */
  private static List<String> change(ConfigurableApplicationContext context, String document) {
    ImportedConfiguration imports = context.getBean(ImportedConfiguration.class);
    long before = imports.applied() + imports.refused();
    STORE.put(DOCUMENT, document);
    Await.until("an outcome", () -> imports.applied() + imports.refused() > before);
    return imports.problems();
  }

  private static void assertLikeANewStart(Class<?> bean, String first, String second) {
    try (ConfigurableApplicationContext context = start(bean, first)) {
      assertEquals(List.of(), change(context, second));
      try (ConfigurableApplicationContext fresh = start(bean, second)) {
        assertEquals(fresh.getBean(bean).toString(), context.getBean(bean).toString());
      }
    }
  }

  @Configuration
  @ConfigurationProperties("app")
  static class Derived {
    private String name = "";
    private String greeting = "";

    void setName(String name) {
      this.name = name;
    }

    /** Because of this method, Spring makes a subclass. */
    @Bean
    AtomicInteger counter() {
      return new AtomicInteger();
    }

    @PostConstruct
    void derive() {
      greeting = "Hello " + name;
    }

    @Override
    public String toString() {
      return greeting;
    }
  }

  @Test
  void configurationClassDerivesItsValuesAgain() {
    assertLikeANewStart(Derived.class, "app.name: a", "app.name: b");
  }

  @ConfigurationProperties("app")
  static class Indirect {
    private static final class Route {
      int timeout;
    }

    private final List<Route> routes = new ArrayList<>(List.of(new Route()));
    private final Map<String, Object> extras = new HashMap<>();
    private final Function<String, @Nullable Object> lookup = extras::get;
    private final ObjectMapper mapper = new ObjectMapper();
    private Map<?, ?> rules = Map.of();
    private @Nullable URL url;

    void setRules(String json) {
      rules = mapper.readValue(json, Map.class);
    }

    void setTimeout(int timeout) {
      routes.forEach(route -> route.timeout = timeout);
    }

    Map<String, Object> getExtras() {
      return extras;
    }

    void setUrl(URL url) {
      this.url = url;
    }

    @Override
    public String toString() {
      Object extra = lookup.apply("a");
      return routes.getFirst().timeout + " " + url + rules + extra + (extra instanceof String);
    }
  }

  @Test
  void changeReachesTheItemsOfADefaultList() {
    assertLikeANewStart(Indirect.class, "app.timeout: 1", "app.timeout: 2");
  }

  @Test
  void changeReachesAFunctionOfAReplacedMap() {
    assertLikeANewStart(Indirect.class, "app.extras.a: x", "app.extras.a: y");
  }

  @Test
  void setterMayUseALargeObjectOfTheBean() {
    assertLikeANewStart(Indirect.class, "app.rules: '{}'", "app.rules: '{\"a\": 1}'");
  }

  @Test
  void valuesThatOnlyLookEqualAreReplaced() {
    assertLikeANewStart(Indirect.class, "app.url: http://localhost/", "app.url: http://127.0.0.1/");
    assertLikeANewStart(Indirect.class, "app.extras.a: 1", "app.extras.a: '1'");
  }

  @ConfigurationProperties("app")
  static class Workers {
    static final AtomicInteger STARTS = new AtomicInteger();

    private final ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(1);
    private final List<String> queues = new ArrayList<>();
    private @Nullable Login login;
    private long timeout;

    record Login(String user, String password) {}

    @PostConstruct
    void start() {
      STARTS.incrementAndGet();
    }

    void setThreads(int threads) {
      pool.setCorePoolSize(threads);
    }

    void setTimeout(long seconds) {
      timeout = seconds * 1000;
    }

    void setLogin(Login login) {
      this.login = login;
    }

    List<String> getQueues() {
      return queues;
    }

    @Override
    public String toString() {
      return pool.getCorePoolSize() + " " + timeout + " " + login + " " + queues;
    }
  }

  @Test
  void setterReachesThePoolOfTheBean() {
    assertLikeANewStart(
        Workers.class,
        "app: {threads: 2, timeout: 5, queues: [a], login: {user: u, password: p}}",
        "app: {threads: 3, timeout: 6, queues: [b], login: {user: u, password: q}}");
  }

  @Test
  void beanWithThreadsIsNotStartedAgain() {
    try (ConfigurableApplicationContext context = start(Workers.class, "app.queues: [a]")) {
      int starts = Workers.STARTS.get();
      List<String> queues = context.getBean(Workers.class).getQueues();
      change(context, "app.queues: [b]");
      assertEquals(starts, Workers.STARTS.get());
      assertEquals(List.of("a"), queues, "a list is not filled again under its reader");
    }
  }

  @ConfigurationProperties("app")
  static class KeyFile {
    private Path file = Path.of("");
    private String key = "";

    void setFile(String file) {
      this.file = Path.of(file);
    }

    @PostConstruct
    void read() throws IOException {
      key = Files.readString(file);
    }
  }

  @Test
  void formerValueThatHasBecomeInvalidCanBeReplaced(@TempDir Path folder) throws IOException {
    Path first = Files.writeString(folder.resolve("first"), "1");
    Path second = Files.writeString(folder.resolve("second"), "2");
    try (ConfigurableApplicationContext context = start(KeyFile.class, "app.file: " + first)) {
      Files.delete(first);
      assertEquals(List.of(), change(context, "app.file: " + second));
      assertEquals("2", context.getBean(KeyFile.class).key);
    }
  }

  @ConfigurationProperties("app")
  static class Global {
    static final AtomicReference<String> PUBLISHED = new AtomicReference<>("");
    static volatile @Nullable Global instance;

    private String name = "";

    @SuppressWarnings("StaticAssignmentInConstructor") // as applications do it
    Global() {
      instance = this;
    }

    void setName(String name) {
      this.name = name;
    }

    @PostConstruct
    void publish() {
      PUBLISHED.set(name);
      if (name.equals("bad")) {
        throw new IllegalArgumentException("a bad name");
      }
    }
  }

  @Test
  void staticFieldKeepsPointingToTheBean() {
    try (ConfigurableApplicationContext context = start(Global.class, "app.name: a")) {
      change(context, "app.name: b");
      assertSame(context.getBean(Global.class), Global.instance);
    }
  }

  @Test
  void refusalUndoesWhatAnInitializerHasPublished() {
    try (ConfigurableApplicationContext context = start(Global.class, "app.name: a")) {
      assertEquals(1, change(context, "app.name: bad").size());
      assertEquals("a", Global.PUBLISHED.get());
    }
  }

  @Configuration
  static class WithInitMethod {
    @Bean(initMethod = "toString")
    Indirect indirect() {
      return new Indirect();
    }
  }

  @Test
  void initMethodThatDoesNotRunAgainGetsAWarning(CapturedOutput log) {
    try (ConfigurableApplicationContext context = start(WithInitMethod.class, "app.timeout: 1")) {
      change(context, "app.timeout: 2");
      assertTrue(context.getBean(Indirect.class).toString().startsWith("2 "));
      assertTrue(log.getAll().contains("indirect has new values, but is not initialized again"));
    }
  }
}
