package io.metastore.raft;

import io.metastore.api.storage.StorageEngineProvider;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Installed storage engines by name, with a warning for each one that cannot be used. If two have
 * the same name, the one found first is used. Immutable.
 */
public final class InstalledEngines {
  /**
   * Installed engine.
   *
   * @param where origin of the engine, for messages
   */
  public record Installed(StorageEngineProvider provider, String where) {}

  private static final String OWN_PACKAGES = "io.metastore.";

  /** Number of failures after which the search ends: the service loader itself is then broken. */
  private static final int FAILURES_MAX = 100;

  private final SortedMap<String, Installed> byName;
  private final List<String> warnings;

  private InstalledEngines(SortedMap<String, Installed> byName, List<String> warnings) {
    this.byName = new TreeMap<>(byName);
    this.warnings = List.copyOf(warnings);
  }

  /**
   * Searches the module path and the class path, with the calling thread's class loader and with
   * this library's. A broken engine gives a warning and does not affect the others.
   */
  public static InstalledEngines find() {
    Collector found = new Collector();
    found.addAll(ServiceLoader.load(StorageEngineProvider.class));
    ClassLoader own = InstalledEngines.class.getClassLoader();
    if (!own.equals(Thread.currentThread().getContextClassLoader())) {
      found.addAll(ServiceLoader.load(StorageEngineProvider.class, own));
    }
    return new InstalledEngines(found.byName, found.warnings);
  }

  /** Returns these engines and one more. */
  public InstalledEngines with(StorageEngineProvider provider, String where) {
    Collector all = new Collector();
    all.byName.putAll(byName);
    all.warnings.addAll(warnings);
    all.add(new Installed(provider, where));
    return new InstalledEngines(all.byName, all.warnings);
  }

  /** Returns these engines with a warning about one that cannot be used. */
  public InstalledEngines ignoring(String what, String reason) {
    List<String> more = new ArrayList<>(warnings);
    more.add(ignored(what, reason));
    return new InstalledEngines(byName, more);
  }

  /** Mutable collection of engines and warnings during a search. Belongs to one thread. */
  private static final class Collector {
    private final SortedMap<String, Installed> byName = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final Set<Class<?>> seen = new HashSet<>();

    private void addAll(ServiceLoader<StorageEngineProvider> loader) {
      Iterator<StorageEngineProvider> providers = loader.iterator();
      for (int failures = 0; failures < FAILURES_MAX; ) {
        try {
          if (!providers.hasNext()) {
            return;
          }
          StorageEngineProvider provider = providers.next();
          Class<?> type = provider.getClass();
          if (seen.add(type)) {
            boolean own = type.getName().startsWith(OWN_PACKAGES);
            add(new Installed(checked(provider), own ? "built in" : location(type)));
          }
        } catch (ServiceConfigurationError | LinkageError | RuntimeException e) {
          // The loader continues with the next one.
          failures++;
          warn(ignored("a storage engine on the module path", reason(e)));
        }
      }
    }

    private void add(Installed engine) {
      String name = engine.provider().name();
      Installed before = byName.putIfAbsent(name, engine);
      if (before != null) {
        warn(
            ignored(
                engine.where(),
                "there is already a storage engine " + name + " (" + before.where() + ")"));
      }
    }

    /** Adds a warning once: both class loaders may find the same broken engine. */
    private void warn(String warning) {
      if (!warnings.contains(warning)) {
        warnings.add(warning);
      }
    }
  }

  private static String location(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    return "module path " + (source == null ? type.getName() : source.getLocation().getPath());
  }

  private static String ignored(String what, String reason) {
    return what + " is ignored: " + reason;
  }

  /**
   * Checks an engine's name and version, and returns the engine. An engine that was built for
   * another release of the SPI may throw a {@link LinkageError}.
   *
   * @throws IllegalArgumentException if the name or the version is not valid
   */
  public static StorageEngineProvider checked(StorageEngineProvider provider) {
    String name = provider.name();
    if (!name.matches("[a-z][a-z0-9-]*")) {
      throw new IllegalArgumentException(
          "an engine's name is lower-case letters, digits and hyphens, not \"" + name + "\"");
    }
    if (provider.version().isBlank()) {
      throw new IllegalArgumentException("engine " + name + " has no version");
    }
    return provider;
  }

  /** Describes a failure and its root cause in one line. */
  public static String reason(Throwable thrown) {
    Throwable cause = thrown;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String message = thrown.getMessage();
    String text = message == null || thrown instanceof LinkageError ? thrown.toString() : message;
    return firstLine(thrown.getCause() == null ? text : firstLine(text) + ": " + cause);
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }

  /** Returns one line for each engine that cannot be used. */
  public List<String> warnings() {
    return warnings;
  }

  /** Returns all engines, sorted by name. */
  public List<Installed> all() {
    return List.copyOf(byName.values());
  }

  /** Returns the engine with a name. */
  public Optional<StorageEngineProvider> named(String name) {
    return Optional.ofNullable(byName.get(name)).map(Installed::provider);
  }

  /** Returns the names and origins of all engines, for messages. */
  public String names() {
    StringJoiner installed = new StringJoiner(", ").setEmptyValue("none");
    byName.forEach((name, engine) -> installed.add(name + " (" + engine.where() + ")"));
    return installed.toString();
  }
}
