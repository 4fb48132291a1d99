package io.metastore.spring.config;

import static io.metastore.spring.config.StoredApplication.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.annotation.PostConstruct;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.constraints.Size;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.context.properties.ConfigurationPropertiesReportEndpoint;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;
import tools.jackson.databind.ObjectMapper;

/** Changes of beans that do more than hold values, as those who hold their proxies see them. */
final class UnusualBeansIT {
  private static void assertLikeANewStart(Class<?> type, String first, String second) {
    try (var app = start(first, type);
        var fresh = start(second, type)) {
      Object held = app.bean(type);
      app.change(second);
      assertEquals(fresh.bean(type).toString(), held.toString());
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
    private final ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(1);
    private final List<String> queues = new ArrayList<>();
    private @Nullable Login login;
    private long timeout;

    record Login(String user, String password) {}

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

    String key() {
      return key;
    }
  }

  @Test
  void formerValueThatHasBecomeInvalidCanBeReplaced(@TempDir Path folder) throws IOException {
    Path first = Files.writeString(folder.resolve("first"), "1");
    Path second = Files.writeString(folder.resolve("second"), "2");
    try (var app = start("app.file: " + first, KeyFile.class)) {
      KeyFile held = app.bean(KeyFile.class);
      Files.delete(first);
      app.change("app.file: " + second);
      assertEquals("2", held.key());
    }
  }

  @ConfigurationProperties("app")
  static class Global {
    static volatile @Nullable Global instance;

    private String name = "";

    void setName(String name) {
      this.name = name;
    }

    @PostConstruct
    void publish() {
      instance = this;
      if (name.equals("bad")) {
        throw new IllegalArgumentException("a bad name");
      }
    }

    @Override
    public String toString() {
      return name;
    }
  }

  @Test
  void staticFieldFollowsAChangeButNotARefusedOne() {
    try (var app = start("app.name: a", Global.class)) {
      app.change("app.name: b");
      assertEquals("b", String.valueOf(Global.instance));
      app.refuse("app.name: bad");
      assertEquals("b", String.valueOf(Global.instance));
    }
  }

  /** Has fields that its package may use, but does not. */
  @ConfigurationProperties("app")
  static class Remembering {
    final Map<String, Boolean> answers = new HashMap<>();
    List<String> allowed = List.of();

    void setAllowed(List<String> names) {
      allowed = names;
      answers.clear();
    }

    boolean allows(String name) {
      return answers.computeIfAbsent(name, allowed::contains);
    }
  }

  /** Has a field that {@link UnproxiedBeansIT} reads. */
  @ConfigurationProperties("app")
  static class OpenField {
    int size;

    void setSize(int size) {
      this.size = size;
    }
  }

  @Test
  void whatABeanHasRememberedGoesWithIt() {
    try (var app = start("app.allowed: [alice, bob]", Remembering.class)) {
      Remembering held = app.bean(Remembering.class);
      assertTrue(held.allows("alice"));
      app.change("app.allowed: [bob]");
      assertFalse(held.allows("alice"));
    }
  }

  @ConfigurationProperties("app")
  public static class Immutable {
    private final List<String> names;

    public Immutable(List<String> names) {
      this.names = names;
    }

    public List<String> getNames() {
      return names;
    }

    Immutable self() {
      return this;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Immutable that && names.equals(that.names);
    }

    @Override
    public int hashCode() {
      return names.hashCode();
    }
  }

  @EnableConfigurationProperties(Immutable.class)
  static class WithImmutable {}

  @Test
  void proxyOfAConstructorBoundClassKeepsItsIdentityAndCanBeSerialized() {
    try (var app = start("app.names: [a, b]", WithImmutable.class)) {
      Immutable held = app.bean(Immutable.class).self();
      Set<Immutable> set = new HashSet<>(List.of(held));
      app.change("app.names: [c]");
      assertEquals("{\"names\":[\"c\"]}", new ObjectMapper().writeValueAsString(held));
      assertTrue(set.contains(app.bean(Immutable.class)));

      var endpoint = new ConfigurationPropertiesReportEndpoint(List.of(), Show.ALWAYS);
      endpoint.setApplicationContext(app.context());
      var report = endpoint.configurationPropertiesWithPrefix("app").getContexts().values();
      assertEquals(
          List.of(Map.of("names", List.of("c"))),
          report.stream()
              .flatMap(context -> context.getBeans().values().stream())
              .map(bean -> bean.getProperties())
              .toList());
    }
  }

  interface Greeter {
    String greet(@Size(max = 3) String name);
  }

  @Validated
  @ConfigurationProperties("app")
  static class Checked implements Greeter {
    private String word = "";

    void setWord(String word) {
      this.word = word;
    }

    @Override
    public String greet(@Size(max = 3) String name) {
      return word + name;
    }
  }

  static class WithAspect {
    @Bean
    static MethodValidationPostProcessor aspect(Environment environment) {
      MethodValidationPostProcessor aspect = new MethodValidationPostProcessor();
      aspect.setProxyTargetClass(environment.getRequiredProperty("subclass", Boolean.class));
      return aspect;
    }

    @Bean
    Greeter greeter() {
      return new Checked();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void beanWithAnAspectKeepsIt(boolean subclass) {
    try (var app = start("{app.word: a, subclass: " + subclass + "}", WithAspect.class)) {
      Greeter held = app.bean(Greeter.class);
      app.change("{app.word: b, subclass: " + subclass + "}");
      assertEquals("bx", held.greet("x"));
      assertThrows(ConstraintViolationException.class, () -> held.greet("long"));
    }
  }

  @Validated
  @EnableScheduling
  @ConfigurationProperties("app")
  static class Job {
    @Scheduled(cron = "@yearly")
    void run() {}
  }

  @Test
  void scheduledJobOfAFormerBeanWithAnAspectEnds() {
    try (var app = start("{app.word: a, subclass: true}", WithAspect.class, Job.class)) {
      app.change("{app.word: b, subclass: true}");
      assertEquals(1, app.bean(ScheduledTaskHolder.class).getScheduledTasks().size());
    }
  }
}
