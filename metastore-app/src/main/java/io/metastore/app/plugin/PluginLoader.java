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

  static {
    registerAsParallelCapable();
  }

  private final List<ModuleReference> jars;

  PluginLoader(List<ModuleReference> jars, ClassLoader server) {
    super(
        jars.stream().map(PluginLoader::url).toArray(URL[]::new),
        new ServerClasses(server, ownPackages(jars)));
    this.jars = jars;
  }

  /** Parent that has the server's classes, except those in the plug-in's own packages. */
  private static final class ServerClasses extends ClassLoader {
    private final ClassLoader server;
    private final Set<String> hidden;

    ServerClasses(ClassLoader server, Set<String> hidden) {
      // Not the server's loader: a library would find the services of the server's copy of itself.
      super(getPlatformClassLoader());
      this.server = server;
      this.hidden = hidden;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (hidden.contains(packageOf(name))) {
        throw new ClassNotFoundException(name);
      }
      return server.loadClass(name);
    }
  }

  static String packageOf(String className) {
    return className.substring(0, Math.max(0, className.lastIndexOf('.')));
  }

  private static Set<String> ownPackages(List<ModuleReference> jars) {
    Set<String> ofJdk =
        ModuleLayer.boot().modules().stream()
            .filter(module -> Stream.of("java.", "jdk.").anyMatch(module.getName()::startsWith))
            .flatMap(module -> module.getPackages().stream())
            .collect(Collectors.toSet());
    return jars.stream()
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
