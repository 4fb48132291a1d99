package io.metastore.app.plugin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleReader;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Class path of a plug-in, whose jars come before those of the server. The JDK, the API and the
 * logging always come from the server. Thread-safe.
 */
final class PluginLoader extends URLClassLoader {
  private static final Set<String> LOGGING =
      Set.of("org.slf4j", "org.slf4j.event", "org.slf4j.helpers", "org.slf4j.spi");

  static {
    registerAsParallelCapable();
  }

  private final List<JarContents> jars;
  private final ClassLoader server;
  private final ClassLoader context;

  PluginLoader(List<JarContents> jars, ClassLoader server) {
    super(
        jars.stream().map(PluginLoader::url).toArray(URL[]::new),
        new ServerClasses(server, ownPackages(jars)));
    this.jars = jars;
    this.server = server;
    context = new ThreadContext();
  }

  /** Returns the context class loader for the plug-in's code. */
  ClassLoader context() {
    return context;
  }

  /** Parent that has the server's classes, except those in the plug-in's own packages. */
  private static final class ServerClasses extends ClassLoader {
    static {
      registerAsParallelCapable();
    }

    private final ClassLoader server;
    private final Set<String> hidden;

    ServerClasses(ClassLoader server, Set<String> hidden) {
      // A library must not find the services of the server's copy of itself. Java offers a loader
      // all services of the modules in its parents, or none.
      super(serverProvidesServiceIn(hidden) ? getPlatformClassLoader() : server);
      this.server = server;
      this.hidden = hidden;
    }

    private static boolean serverProvidesServiceIn(Set<String> packages) {
      return ModuleLayer.boot().modules().stream()
          .flatMap(module -> module.getDescriptor().provides().stream())
          .map(ModuleDescriptor.Provides::service)
          .anyMatch(service -> packages.contains(packageOf(service)));
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (hidden.contains(packageOf(name))) {
        throw new ClassNotFoundException(name);
      }
      return server.loadClass(name);
    }
  }

  /**
   * View of the plug-in's classes and resources. Its parent is always the server's loader, so that
   * an engine which wraps one of the server's engines can find it.
   */
  private final class ThreadContext extends ClassLoader {
    static {
      registerAsParallelCapable();
    }

    ThreadContext() {
      super(server);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      // A library may have defined a generated class in this loader.
      Class<?> generated = findLoadedClass(name);
      return generated != null ? generated : PluginLoader.this.loadClass(name);
    }

    @Override
    public @Nullable URL getResource(String name) {
      return PluginLoader.this.getResource(name);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      return PluginLoader.this.getResources(name);
    }
  }

  static String packageOf(String className) {
    return className.substring(0, Math.max(0, className.lastIndexOf('.')));
  }

  /** Returns the modules of the JDK that the server's runtime has. */
  static Stream<Module> jdkModules() {
    return ModuleLayer.boot().modules().stream()
        .filter(module -> Stream.of("java.", "jdk.").anyMatch(module.getName()::startsWith));
  }

  private static Set<String> ownPackages(List<JarContents> jars) {
    Set<String> ofJdk =
        jdkModules().flatMap(module -> module.getPackages().stream()).collect(Collectors.toSet());
    return jars.stream()
        .flatMap(jar -> jar.packages().stream())
        .filter(name -> !ofJdk.contains(name) && !LOGGING.contains(name))
        .filter(name -> !(name + ".").startsWith("io.metastore.api."))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static URL url(JarContents jar) {
    try {
      return jar.path().toUri().toURL();
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** RocksDB asks here before it unpacks the library from its jar. */
  @Override
  protected @Nullable String findLibrary(String name) {
    if (name.startsWith("rocksdbjni")) {
      jars.stream()
          .filter(jar -> jar.packages().contains("org.rocksdb"))
          .findFirst()
          .ifPresent(jar -> OneRocksDb.claim(jar.path(), server));
    }
    return null;
  }

  @Override
  public @Nullable URL getResource(String name) {
    URL own = findResource(name);
    return own != null ? own : server.getResource(name);
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    List<URL> all = Collections.list(findResources(name));
    all.addAll(Collections.list(getParent().getResources(name)));
    return Collections.enumeration(all);
  }

  @Override
  protected @Nullable Class<?> findClass(@Nullable String module, String name) {
    try {
      return loadClass(name);
    } catch (ClassNotFoundException e) {
      return null;
    }
  }

  /** A module gets its own resource, or else that of any jar. */
  @Override
  protected @Nullable URL findResource(@Nullable String module, String name) throws IOException {
    for (JarContents jar : jars) {
      if (jar.moduleName().filter(own -> own.equals(module)).isPresent()) {
        try (ModuleReader reader = jar.module().orElseThrow().open()) {
          Optional<URI> found = reader.find(name);
          if (found.isPresent()) {
            return found.get().toURL();
          }
        }
      }
    }
    return findResource(name);
  }
}
