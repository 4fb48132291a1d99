package io.metastore.spring.config;

import static io.metastore.spring.config.StoredApplication.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** The life of the beans that a change replaces. */
@ExtendWith(OutputCaptureExtension.class)
final class ReplacedBeansIT {
  /** Collaborator that notes what happens to the beans. */
  static class Journal {
    final Queue<String> lines = new ConcurrentLinkedQueue<>();
    volatile Runnable atInit = () -> {};

    List<String> take() {
      List<String> taken = new ArrayList<>(lines);
      lines.clear();
      return taken;
    }
  }

  static class Part {
    private final Journal journal;
    private String name = "default";

    Part(Journal journal) {
      this.journal = journal;
    }

    void setName(String name) {
      this.name = name;
    }

    String getName() {
      return name;
    }

    String nameAfter(Runnable work) {
      work.run();
      return name;
    }

    @PostConstruct
    private void init() {
      journal.atInit.run();
      if (name.equals("SECRET")) {
        throw new IllegalArgumentException(name);
      }
      journal.lines.add("init " + name);
    }

    @PreDestroy
    void destroy() {
      journal.lines.add("destroy " + name);
    }

    void begin() {
      journal.lines.add("begin " + name);
    }

    void end() {
      journal.lines.add("end " + name);
    }
  }

  @Configuration
  static class Parts {
    @Bean
    @ConfigurationProperties("a")
    Part a(Journal journal) {
      return new Part(journal);
    }

    @Bean(initMethod = "begin", destroyMethod = "end")
    @ConfigurationProperties("b")
    Part b(Journal journal) {
      return new Part(journal);
    }
  }

  private static Part part(StoredApplication app, String name) {
    return app.context().getBean(name, Part.class);
  }

  @Test
  void eachInstanceIsInitializedAndDestroyedOnce() {
    Journal journal;
    try (var app = start("{a.name: a1, b.name: b1}", Journal.class, Parts.class)) {
      journal = app.bean(Journal.class);
      Part b = part(app, "b");
      assertEquals(List.of("init a1", "init b1", "begin b1"), journal.take());
      app.change("{a.name: a1, b.name: b2}");
      assertEquals(List.of("init b2", "begin b2", "destroy b1", "end b1"), journal.take());
      app.change("a.name: a1");
      assertEquals(
          List.of("init default", "begin default", "destroy b2", "end b2"), journal.take());
      assertEquals("default", b.getName());
    }
    assertEquals(List.of("destroy default", "end default", "destroy a1"), journal.take());
  }

  @Test
  void failureOfOneBeanLeavesAllAndNobodySeesItsValues() {
    try (var app = start("{a.name: a1, b.name: b1}", Journal.class, Parts.class)) {
      Journal journal = app.bean(Journal.class);
      Environment environment = app.context().getEnvironment();
      Supplier<String> view =
          () ->
              String.join(
                  " ",
                  part(app, "a").getName(),
                  environment.getProperty("a.name"),
                  Binder.get(environment).bind("b.name", String.class).get(),
                  environment.getProperty("c", "none"));
      journal.take();
      journal.atInit =
          () -> journal.lines.add("others see " + CompletableFuture.supplyAsync(view).join());
      String reason = app.refuse("{a.name: a2, b.name: SECRET, c: new}");
      assertEquals("The bean b fails with java.lang.IllegalArgumentException.", reason);
      String former = "others see a1 a1 b1 none";
      assertEquals(List.of(former, "init a2", former, "destroy a2"), journal.take());
      assertEquals("a1 a1 b1 none", view.get());
    }
  }

  @Test
  void formerInstanceIsDestroyedAfterItsLastCall() {
    try (var app = start("a.name: a1", Journal.class, Parts.class)) {
      Journal journal = app.bean(Journal.class);
      Part a = part(app, "a");
      journal.take();
      Runnable change =
          () -> {
            app.change("a.name: a2");
            assertEquals("a2", a.getName());
            assertEquals(List.of("init a2"), journal.take());
          };
      assertEquals("a1", a.nameAfter(change));
      assertEquals(List.of("destroy a1"), journal.take());
    }
  }

  @Test
  void readersSeeNoOlderAndNoRefusedValueDuringManyChanges() throws Exception {
    Class<?>[] sources = {Journal.class, Parts.class, PropertyPlaceholderAutoConfiguration.class};
    try (var app = start("{a.name: 0, b.name: 0}", sources);
        var threads = Executors.newCachedThreadPool()) {
      Part a = part(app, "a");
      Part b = part(app, "b");
      Binder binder = Binder.get(app.context().getEnvironment());
      AtomicBoolean done = new AtomicBoolean();
      Runnable reader =
          () -> {
            while (!done.get()) {
              int first = Integer.parseInt(a.getName());
              assertTrue(first >= 0 && Integer.parseInt(b.getName()) >= first);
              assertTrue(binder.bind("a.name", Integer.class).get() >= first);
            }
          };
      var readers = List.of(threads.submit(reader), threads.submit(reader));
      try {
        for (int i = 1; i <= 20; i++) {
          app.refuse("{a.name: -1, b.name: SECRET}");
          app.change("{a.name: %d, b.name: %d}".formatted(i, i));
          assertEquals("" + i, b.getName());
        }
      } finally {
        done.set(true);
      }
      for (var each : readers) {
        each.get();
      }
    }
  }

  @ConfigurationProperties("limit")
  record Limit(int size) {}

  @EnableConfigurationProperties(Limit.class)
  record Provided(ObjectProvider<Limit> limit) {}

  record Holder(Limit limit) {}

  @Test
  void recordComesThroughAProvider(CapturedOutput log) {
    try (var app = start("limit.size: 1", Provided.class)) {
      app.change("limit.size: 2");
      assertEquals(new Limit(2), app.bean(Provided.class).limit().getObject());
      assertTrue(app.refuse("limit.size: many").startsWith("limit.size"));
      assertEquals(new Limit(2), app.bean(Limit.class));
      assertFalse(log.getAll().contains("has no proxy"));
    }
  }

  @Test
  void holderOfARecordIsNamedInTheLog(CapturedOutput log) {
    try (var app = start("limit.size: 1", Provided.class, Holder.class)) {
      app.change("limit.size: 2");
      assertEquals(new Limit(1), app.bean(Holder.class).limit());
      assertTrue(log.getAll().contains("its holders [replacedBeansIT.Holder] keep"));
    }
  }

  @Test
  void invalidRecordThatNobodyUsesStopsTheStart() {
    assertThrows(BeanCreationException.class, () -> start("limit.size: many", Provided.class));
  }

  static class Summary {
    private final String text;

    Summary(String text) {
      this.text = text;
    }

    String getText() {
      return text;
    }
  }

  static class Summaries {
    @Bean
    @ConfigurationProperties("summary")
    Summary summary(Limit limit, Part a, @Value("${unit}") String unit, Environment environment) {
      return new Summary(limit.size() + unit + a.getName() + environment.getProperty("gone", ""));
    }
  }

  @Test
  void propertiesBeanThatDependsOnOthersIsMadeFromTheNewOnes() {
    Class<?>[] sources = {Summaries.class, Journal.class, Parts.class, Provided.class};
    try (var app = start("{limit.size: 1, unit: kg, a.name: x, gone: '!'}", sources)) {
      Summary summary = app.bean(Summary.class);
      assertEquals("1kgx!", summary.getText());
      app.change("{limit.size: 2, unit: t, a.name: y}");
      assertEquals("2ty", summary.getText());
    }
  }

  static class LazyPart {
    @Bean
    @Lazy
    @ConfigurationProperties("lazy")
    Part a(Journal journal) {
      return new Part(journal);
    }
  }

  @Test
  void lazyBeanIsCheckedOnlyByAChangeOfItsProperties() {
    try (var app = start("lazy.name: a1", Journal.class, LazyPart.class)) {
      app.change("{lazy.name: a1, other: 1}");
      assertEquals(List.of(), app.bean(Journal.class).take());
      app.refuse("lazy.name: SECRET");
      Part a = part(app, "a");
      app.change("lazy.name: a2");
      assertEquals("a2", a.getName());
    }
  }

  @ConfigurationProperties("a")
  static class Listener extends Part
      implements ApplicationListener<PayloadApplicationEvent<MetastoreConfigChangedEvent>> {
    private final Journal journal;

    Listener(Journal journal) {
      super(journal);
      this.journal = journal;
    }

    @Override
    public void onApplicationEvent(PayloadApplicationEvent<MetastoreConfigChangedEvent> event) {
      journal.lines.add("event " + getName());
    }
  }

  @Test
  void beanThatListensGetsEachEventOnce() {
    try (var app = start("a.name: a1", Journal.class, Listener.class)) {
      Queue<String> lines = app.bean(Journal.class).lines;
      app.change("a.name: a2");
      app.change("a.name: a3");
      Await.until("the last event", () -> lines.contains("event a3"));
      assertEquals(
          List.of("event a2", "event a3"),
          lines.stream().filter(line -> line.startsWith("event")).toList());
    }
  }

  @Test
  void beansOfParentAndChildFollowTheStore() {
    try (var app =
            start(
                "{a.name: a1, limit.size: 1}",
                parent ->
                    parent
                        .sources(Journal.class, Parts.class)
                        .child(StoredApplication.Binding.class, Provided.class));
        var _ = (ConfigurableApplicationContext) app.context().getParent()) {
      Part a = part(app, "a");
      app.change("{a.name: a2, limit.size: 2}");
      assertEquals(new Limit(2), app.bean(Limit.class));
      Await.until("the parent's bean", () -> a.getName().equals("a2"));
    }
  }
}
