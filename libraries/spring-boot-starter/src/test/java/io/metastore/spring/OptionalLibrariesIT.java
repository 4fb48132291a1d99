package io.metastore.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.spring.shedlock.MetastoreLockProvider;
import io.metastore.testkit.Await;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** Programs in a class loader that lacks some jars. */
@Tag("examples")
final class OptionalLibrariesIT {
  /** Application that returns the names of its beans and property sources. */
  @EnableAutoConfiguration
  public static class Application implements Callable<String> {
    @Override
    public String call() {
      try (ConfigurableApplicationContext context =
          Applications.run(
              Application.class,
              "metastore.embedded.storage=memory",
              "spring.config.import=metastore:")) {
        context.getBean(Metastore.class).put("/config/application/title", "changed");
        Await.until("a change", () -> context.getEnvironment().containsProperty("title"));
        return Stream.of(context.getBeanDefinitionNames()).toList()
            + " "
            + context.getEnvironment().getPropertySources();
      }
    }
  }

  /** Program that tries to take a lock twice. */
  public static final class Job implements Callable<String> {
    @Override
    public String call() {
      Duration hour = Duration.ofHours(1);
      try (Metastore store = Metastore.inMemory().withRequestTimeout(hour).open()) {
        MetastoreLockProvider locks = new MetastoreLockProvider(store);
        LockConfiguration job = new LockConfiguration(Instant.now(), "job", hour, Duration.ZERO);
        return locks.lock(job).isPresent() + " " + locks.lock(job).isPresent();
      }
    }
  }

  @Test
  void applicationWithoutSpringCloudShedLockAndJacksonGetsNothingOfThem() throws Exception {
    String full = new Application().call();
    String bare =
        callWithout(
            "spring-cloud|spring-security|shedlock|jackson-data|spring-boot-jackson",
            Application.class);
    assertTrue(bare.contains(" metastore,"), bare);
    for (String part :
        List.of(
            "io.metastore.spring.cloud",
            "Codecs,",
            "metastoreLockProvider",
            "MetaStore's discovery")) {
      assertTrue(full.contains(part), part);
      assertFalse(bare.contains(part), part);
    }
  }

  @Test
  void lockProviderNeedsNoSpring() throws Exception {
    assertEquals("true false", callWithout("spring-", Job.class));
  }

  /** Runs a program without the jars whose names begin with a pattern. */
  private static String callWithout(String jars, Class<?> program) throws Exception {
    List<URL> kept = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
      if (!new File(entry).getName().matches("(" + jars + ").*")) {
        kept.add(Path.of(entry).toUri().toURL());
      }
    }
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try (URLClassLoader loader =
        new URLClassLoader(kept.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      thread.setContextClassLoader(loader);
      Object instance = loader.loadClass(program.getName()).getConstructor().newInstance();
      return String.valueOf(((Callable<?>) instance).call());
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
