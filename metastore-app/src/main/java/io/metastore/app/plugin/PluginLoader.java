package io.metastore.app.plugin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Class loader that prefers a plug-in's jars to those of the server. The JDK, the API and the
 * logging always come from the server. A class belongs to the module that has its package, or else
 * to the unnamed module. Thread-safe.
 */
final class PluginLoader extends URLClassLoader {
  private static final Set<String> LOGGING =
      Set.of("org.slf4j", "org.slf4j.event", "org.slf4j.helpers", "org.slf4j.spi");

  private final List<ModuleReference> jars;
  private final ClassLoader server;
  private final Set<String> ownPackages;

  PluginLoader(List<ModuleReference> jars, ClassLoader server) {
    // Not the server's loader: a library would find the services of the server's copy of itself.
    super(jars.stream().map(PluginLoader::url).toArray(URL[]::new), getPlatformClassLoader());
    this.jars = jars;
    this.server = server;
    Set<String> ofJdk =
        ModuleLayer.boot().modules().stream()
            .filter(module -> Stream.of("java.", "jdk.").anyMatch(module.getName()::startsWith))
            .flatMap(module -> module.getPackages().stream())
            .collect(Collectors.toSet());
    ownPackages =
        jars.stream()
            .flatMap(jar -> jar.descriptor().packages().stream())
            .filter(name -> !ofJdk.contains(name) && !LOGGING.contains(name))
            .filter(name -> !(name + ".").startsWith("io.metastore.api."))
            .collect(Collectors.toUnmodifiableSet());
  }

  private static URL url(ModuleReference jar) {
    try {
      return jar.location().orElseThrow().toURL();
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!ownPackages.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))))) {
      return server.loadClass(name);
    }
    try {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    } catch (LinkageError e) {
      // Another thread may have defined it meanwhile.
      Class<?> loaded = findLoadedClass(name);
      if (loaded == null) {
        throw e;
      }
      return loaded;
    }
  }

  @Override
  protected @Nullable Class<?> findClass(@Nullable String module, String name) {
    try {
      return loadClass(name);
    } catch (ClassNotFoundException e) {
      return null;
    }
  }

  @Override
  protected @Nullable URL findResource(@Nullable String module, String name) throws IOException {
    for (ModuleReference jar : jars) {
      if (jar.descriptor().name().equals(module)) {
        try (ModuleReader reader = jar.open()) {
          Optional<URI> found = reader.find(name);
          return found.isPresent() ? found.get().toURL() : null;
        }
      }
    }
    return findResource(name);
  }
}
