package io.metastore.app.cluster;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.Releases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Client of the previous release, from that release's jars. It runs in this JVM, so that its holds
 * can be compared with those of other clients by one clock. Thread-safe.
 */
final class ReleasedClient implements AutoCloseable {
  // One for all clients, so that the classes are loaded once.
  private static final ClassLoader LOADER = loader();

  /** Acquired lock. */
  record Held(Object held) implements AutoCloseable {
    long fencingToken() {
      return (Long) call("Lock$Held", held, "fencingToken");
    }

    boolean isHeld() {
      return (Boolean) call("Lock$Held", held, "isHeld");
    }

    @Override
    public void close() {
      call("Lock$Held", held, "close");
    }
  }

  private final Object store;
  private final AtomicInteger locks = new AtomicInteger();
  private final AtomicInteger increments = new AtomicInteger();

  private ReleasedClient(Object store) {
    this.store = store;
  }

  static ReleasedClient connect(String[] urls, Duration timeout) {
    ClassLoader former = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(LOADER);
    try {
      Object setup = call("Metastore", null, "remote", (Object) urls);
      setup = call("RemoteSetup", setup, "withRequestTimeout", timeout);
      return new ReleasedClient(call("RemoteSetup", setup, "connect"));
    } finally {
      Thread.currentThread().setContextClassLoader(former);
    }
  }

  private static ClassLoader loader() {
    List<URL> urls = new ArrayList<>();
    Path lib = Releases.require(Releases.PREVIOUS).resolve("lib");
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "*.jar")) {
      for (Path jar : jars) {
        if (!jar.getFileName().toString().startsWith("logback")) {
          urls.add(jar.toUri().toURL());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  Held acquire(String name, Duration ttl) {
    Object lock = call("Lock", call("Metastore", store, "lock", name), "withTtl", ttl);
    Held held = new Held(call("Lock", lock, "acquire"));
    locks.incrementAndGet();
    return held;
  }

  long increment(String key) {
    Object number = call("SharedCounter", call("Metastore", store, "counter", key), "increment");
    increments.incrementAndGet();
    return (Long) number;
  }

  boolean wasServed() {
    return locks.get() > 0 && increments.get() > 0;
  }

  @Override
  public String toString() {
    return locks + " locks, " + increments + " increments";
  }

  @Override
  public void close() {
    call("Metastore", store, "close");
  }

  /** Calls the release's API, and throws its failures as those of this build. */
  private static Object call(
      String type, @Nullable Object target, String name, Object... arguments) {
    Class<?>[] types = Arrays.stream(arguments).map(Object::getClass).toArray(Class<?>[]::new);
    try {
      return Class.forName("io.metastore.api." + type, true, LOADER)
          .getMethod(name, types)
          .invoke(target, arguments);
    } catch (InvocationTargetException e) {
      Throwable cause = e.getTargetException();
      throw switch (cause.getClass().getSimpleName()) {
        case "UnknownOutcomeException" -> MetastoreException.of(ErrorCode.TIMEOUT);
        case "UnavailableException", "RefusedException" ->
            MetastoreException.of(ErrorCode.OTHER, cause.toString());
        default -> new IllegalStateException(cause);
      };
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
