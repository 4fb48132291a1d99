package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A class that is missing at each stage of {@link io.metastore.api.EmbeddedSetup#open}. */
final class FailedOpenIT {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "org.apache.ratis.server.impl.ConfigurationChanges",
        "io.metastore.app.gateway.JsonGateway",
        "io.metastore.app.port.UnknownMethods",
        "io.metastore.protocol.typed.TypedMetastore"
      })
  void linkageErrorIsARefusalAndLeavesNoThread(String missing) throws Exception {
    try (URLClassLoader loader = new Lacking(missing)) {
      Supplier<?> opening =
          (Supplier<?>) loader.loadClass(Opening.class.getName()).getConstructor().newInstance();
      Thread caller = Thread.currentThread();
      ClassLoader before = caller.getContextClassLoader();
      // Threads inherit this loader, which tells them from the threads of other tests.
      caller.setContextClassLoader(loader);
      try {
        String refusal = String.valueOf(opening.get());
        assertTrue(refusal.endsWith("NoClassDefFoundError: " + missing.replace('.', '/')), refusal);
      } finally {
        caller.setContextClassLoader(before);
      }
      try {
        Await.until("the end of all threads", () -> threadsOf(loader).isEmpty());
      } catch (AssertionError e) {
        throw new AssertionError("left behind: " + threadsOf(loader), e);
      }
    }
  }

  /** Returns the platform threads that a loader's classes have started, except for the JDK's. */
  private static List<String> threadsOf(ClassLoader loader) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> loader.equals(thread.getContextClassLoader()))
        .map(Thread::getName)
        .filter(name -> !name.startsWith("ForkJoinPool"))
        .toList();
  }

  /** Opens a store, and returns the message of the refusal. */
  public static final class Opening implements Supplier<String> {
    @Override
    public String get() {
      InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      try {
        Metastore.inMemory().servingClients(any).open().close();
        return "opened";
      } catch (RefusedException e) {
        return String.valueOf(e.getMessage());
      }
    }
  }

  /** Loader of the plain artifacts without one class. */
  private static final class Lacking extends URLClassLoader {
    private final String missing;

    Lacking(String missing) throws IOException {
      super(plainClassPath(), ClassLoader.getPlatformClassLoader());
      this.missing = missing;
    }

    private static URL[] plainClassPath() throws IOException {
      List<URL> urls = new ArrayList<>();
      for (String entry : System.getProperty("java.class.path", "").split(":", -1)) {
        if (!entry.isEmpty() && !entry.matches(".*/metastore-(embedded|client)-\\d[^/]*")) {
          urls.add(Path.of(entry).toUri().toURL());
        }
      }
      return urls.toArray(URL[]::new);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.equals(missing)) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }
  }
}
