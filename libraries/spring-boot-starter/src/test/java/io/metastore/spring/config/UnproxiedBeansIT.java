package io.metastore.spring.config;

import static io.metastore.spring.config.StoredApplication.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.annotation.PreDestroy;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

/** Beans that cannot have a proxy. They keep right values, and the log names them. */
@ExtendWith(OutputCaptureExtension.class)
final class UnproxiedBeansIT {
  @ConfigurationProperties("app")
  static class Named implements Supplier<String> {
    private String name = "";

    void setName(String name) {
      this.name = name;
    }

    @Override
    public String get() {
      return name;
    }
  }

  static final class FinalClass extends Named {}

  static class FinalMethod extends Named {
    @Override
    public final String get() {
      return super.get();
    }
  }

  static class PublicField extends Named {
    public int size = 1;
  }

  static class PrivateListener extends Named {
    @EventListener(MetastoreConfigChangedEvent.class)
    @SuppressWarnings("UnusedMethod") // Spring calls it
    private void changed() {}
  }

  static class Comparing extends Named {
    boolean isLike(Comparing other) {
      return get().equals(other.get());
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        FinalClass.class,
        FinalMethod.class,
        PublicField.class,
        PrivateListener.class,
        Comparing.class
      })
  void lookupGivesTheNewBean(Class<? extends Named> type, CapturedOutput log) {
    try (var app = start("app.name: a", type)) {
      Named held = app.bean(type);
      app.change("app.name: b");
      assertEquals("a", held.get());
      assertEquals("b", app.bean(type).get());
      assertTrue(log.getAll().contains(type.getName() + " has no proxy"));
    }
  }

  static class PrivateField extends Named {
    private int size = 1;

    void setSize(int size) {
      this.size = size;
    }
  }

  @Test
  void fieldThatAnotherClassReadsHasItsValue(CapturedOutput log) {
    try (var app = start("app.size: 2", PrivateField.class, UnusualBeansIT.OpenField.class)) {
      assertEquals(2, app.bean(PrivateField.class).size);
      assertEquals(2, app.bean(UnusualBeansIT.OpenField.class).size);
      app.change("app.size: 3");
      assertEquals(3, app.bean(PrivateField.class).size);
      assertEquals(3, app.bean(UnusualBeansIT.OpenField.class).size);
      assertTrue(log.getAll().contains("UnproxiedBeansIT uses its member size directly"));
    }
  }

  static final class Connected extends Named {
    @PreDestroy
    void disconnect() {
      setName("destroyed");
    }
  }

  @Test
  void beanWithoutAProxyIsNotDestroyedUnderItsHolder(CapturedOutput log) {
    Connected held;
    try (var app = start("app.name: a", Connected.class)) {
      held = app.bean(Connected.class);
      app.change("app.name: b");
      assertEquals("a", held.get());
      assertTrue(log.getAll().contains("Connected keeps its former values"));
    }
    assertEquals("destroyed", held.get());
  }

  static final class Completed extends Named implements SmartInitializingSingleton {
    @Override
    public void afterSingletonsInstantiated() {
      setName(get() + "!");
    }
  }

  @Test
  void beanWithoutAProxyHearsThatTheSingletonsExist() {
    try (var app = start("app.name: a", Completed.class)) {
      assertEquals("a!", app.bean(Completed.class).get());
      app.change("app.name: b");
      assertEquals("b!", app.bean(Completed.class).get());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"[other, %s]", "other, %s"})
  void listOfUniqueBeansHasBootsUsualForms(String form) {
    String list =
        "spring.cloud.refresh.never-refreshable: " + form.formatted(Listed.class.getName());
    try (var app = start(list + "\napp.name: a", Listed.class)) {
      app.change(list + "\napp.name: b");
      assertEquals("a", app.bean(Listed.class).get());
    }
  }

  static class Pool extends Named implements AutoCloseable {
    @Override
    public void close() {}
  }

  static class Listed extends Named {}

  static class Cyclic extends Named {
    @Autowired
    void setPartner(Partner partner) {}
  }

  static class Partner {
    @Autowired
    void setCyclic(Cyclic cyclic) {}
  }

  static class Shared {
    private final Named only = new Named();

    @Bean
    Named shared() {
      return only;
    }
  }

  @Test
  void beanThatCannotBeReplacedKeepsItsValues(CapturedOutput log) {
    try (var app =
        start(
            "app.name: a",
            builder ->
                builder
                    .sources(Pool.class, Listed.class, Cyclic.class, Partner.class, Shared.class)
                    .properties(
                        "spring.main.allow-circular-references=true",
                        "spring.cloud.refresh.never-refreshable=" + Listed.class.getName()))) {
      app.change("app.name: b");
      var beans = app.context().getBeansOfType(Named.class);
      assertEquals(4, beans.size());
      beans.forEach(
          (name, bean) -> {
            assertEquals("a", bean.get(), name);
            assertTrue(log.getAll().matches("(?s).*The bean " + name + " of \\S+ keeps.*"), name);
          });
    }
  }

  @EnableConfigurationProperties(LifecycleProperties.class)
  static class WithBootsOwn {}

  @Test
  void bootsOwnBeanStaysButChecksItsValues(CapturedOutput log) {
    String property = "spring.lifecycle.timeout-per-shutdown-phase";
    try (var app = start(property + ": 11s", WithBootsOwn.class)) {
      LifecycleProperties bean = app.bean(LifecycleProperties.class);
      assertTrue(app.refuse(property + ": soon").startsWith(property));
      app.change(property + ": 12s");
      assertSame(LifecycleProperties.class, bean.getClass());
      assertEquals(11, bean.getTimeoutPerShutdownPhase().toSeconds());
      assertTrue(log.getAll().contains("LifecycleProperties keeps its former values"));
    }
  }
}
