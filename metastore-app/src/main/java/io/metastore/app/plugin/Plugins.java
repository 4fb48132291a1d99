package io.metastore.app.plugin;

import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.InstalledEngines;
import java.io.IOException;
import java.lang.module.FindException;
import java.lang.module.ResolutionException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Loader of the storage engines in a folder of plug-ins. Each plug-in is a folder with the engine's
 * jars and their libraries.
 *
 * <p>Each plug-in has a {@linkplain PluginLoader class path of its own} above the server's modules.
 * Two plug-ins may therefore contain different versions of one library. A broken plug-in does not
 * affect the others, while a broken module on the module path would prevent the start.
 */
final class Plugins {
  /** Modules of the server whose copies in a plug-in are left out. */
  private static final Set<String> SHARED = Set.of("io.metastore.api", "org.slf4j");

  /** Result of loading a plug-in. */
  sealed interface Found {}

  /** Storage engine of a plug-in. */
  record Engine(Path folder, StorageEngineProvider provider) implements Found {}

  /**
   * Plug-in that cannot be used.
   *
   * @param reason one line of text
   */
  record Broken(Path folder, String reason) implements Found {}

  private Plugins() {}

  /**
   * Returns the folder {@code plugins} of the distribution, beside the folder of the server's jar.
   * Empty if the server does not run from a jar.
   */
  static Optional<Path> ofDistribution() {
    CodeSource source = Plugins.class.getProtectionDomain().getCodeSource();
    if (source == null || !source.getLocation().getPath().endsWith(".jar")) {
      return Optional.empty();
    }
    try {
      // The real path, because the start script names the jars through a file descriptor.
      Path jars = Path.of(source.getLocation().toURI()).resolveSibling(".").toRealPath();
      return Optional.of(jars.resolveSibling("plugins"));
    } catch (URISyntaxException | IOException e) {
      throw new IllegalStateException("not a location: " + source.getLocation(), e);
    }
  }

  /** Loads every plug-in, sorted by the name of its folder. A missing folder has no plug-ins. */
  static List<Found> in(Path plugins) {
    if (!Files.isDirectory(plugins)) {
      return List.of();
    }
    List<Path> folders;
    try (Stream<Path> entries = Files.list(plugins)) {
      folders =
          entries
              .filter(Files::isDirectory)
              .filter(folder -> !folder.getFileName().toString().startsWith("."))
              .sorted()
              .toList();
    } catch (IOException e) {
      return List.of(new Broken(plugins, "cannot be read: " + e));
    }
    List<Found> found = new ArrayList<>();
    for (Path folder : folders) {
      found.addAll(load(folder));
    }
    return found;
  }

  private static List<Found> load(Path folder) {
    try {
      List<JarContents> jars =
          JarContents.in(folder).stream()
              .filter(jar -> jar.moduleName().filter(SHARED::contains).isEmpty())
              .toList();
      Optional<String> flaw = twoVersions(jars).or(() -> MissingParts.moduleIn(jars));
      if (flaw.isPresent()) {
        return List.of(new Broken(folder, flaw.get()));
      }
      PluginLoader loader = new PluginLoader(jars, Plugins.class.getClassLoader());
      PluginModules.define(jars, loader);
      List<Found> engines =
          new PluginContext(loader.context()).get(() -> engines(folder, jars, loader));
      return engines.isEmpty()
          ? List.of(new Broken(folder, "no module in it provides a storage engine"))
          : engines;
    } catch (IOException
        | FindException
        | ResolutionException
        | LayerInstantiationException
        | ServiceConfigurationError
        | LinkageError e) {
      return List.of(new Broken(folder, reason(e)));
    } catch (RuntimeException e) {
      // The provider is foreign code, and any of its methods may throw any exception.
      return List.of(new Broken(folder, "its provider fails: " + reason(e)));
    }
  }

  private static String reason(Throwable failure) {
    return MissingParts.classIn(failure).orElseGet(() -> InstalledEngines.reason(failure));
  }

  /** A class path would silently take the first of them, which is usually the older one. */
  private static Optional<String> twoVersions(List<JarContents> jars) {
    for (int i = 0; i < jars.size(); i++) {
      JarContents one = jars.get(i);
      for (JarContents other : jars.subList(i + 1, jars.size())) {
        if (one.moduleName().isPresent()
            && one.moduleName().equals(other.moduleName())
            && !Collections.disjoint(one.packages(), other.packages())) {
          return Optional.of(
              "%s and %s are two versions of one library; remove one of them"
                  .formatted(one.path().getFileName(), other.path().getFileName()));
        }
      }
    }
    return Optional.empty();
  }

  private static List<Found> engines(Path folder, List<JarContents> jars, PluginLoader loader) {
    for (JarContents jar : jars) {
      jar.providers()
          .getOrDefault("java.sql.Driver", List.of())
          .forEach(driver -> registerDriver(driver, loader));
    }
    PluginContext context = new PluginContext(loader.context());
    List<Found> engines = new ArrayList<>();
    for (var found : ServiceLoader.load(StorageEngineProvider.class, loader).stream().toList()) {
      // The loader may see the server's engines too. A method provider() may return the interface.
      if (found.type().isInterface() || loader.equals(found.type().getClassLoader())) {
        StorageEngineProvider own = found.get();
        var provider = new PluginProvider(own, context, version(jars, own.getClass()));
        engines.add(new Engine(folder, InstalledEngines.checked(provider)));
      }
    }
    return engines;
  }

  private static Optional<String> version(List<JarContents> jars, Class<?> provider) {
    return jars.stream()
        .filter(jar -> jar.providers().containsKey(StorageEngineProvider.class.getName()))
        .filter(jar -> jar.packages().contains(provider.getPackageName()))
        .findFirst()
        .flatMap(JarContents::module)
        .flatMap(module -> module.descriptor().rawVersion());
  }

  /**
   * JDBC looks for drivers only once, in one class loader. A driver registers itself when it is
   * initialised.
   */
  private static void registerDriver(String driver, ClassLoader loader) {
    try {
      var _ = Class.forName(driver, true, loader);
    } catch (ClassNotFoundException | LinkageError e) {
      // The engine may not need it.
      LogLine.warn(LoggerFactory.getLogger(Plugins.class))
          .addKeyValue("driver", driver)
          .addKeyValue("because", reason(e))
          .log("a JDBC driver of a plug-in does not load");
    }
  }
}
