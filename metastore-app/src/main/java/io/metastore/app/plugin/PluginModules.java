package io.metastore.app.plugin;

import io.metastore.api.storage.StorageEngineProvider;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.module.ResolutionException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Loaded jars of one plug-in. They share the API and the logging with the server, so the plug-in's
 * copies of those two are left out. Of any other library, the plug-in gets its own copy if it has
 * one, and otherwise the server's.
 *
 * <p>A jar without a module descriptor becomes an automatic module, which reads all modules of the
 * server. Java refuses that if the plug-in and the server have the same library. Such jars then go
 * into the unnamed module of the plug-in's class loader, and the other jars stay modules.
 *
 * @param descriptors those of all its jars
 */
record PluginModules(List<ModuleDescriptor> descriptors, ModuleLayer layer, ClassLoader loader) {
  private static final Set<String> SHARED = Set.of("io.metastore.api", "org.slf4j");

  /** Loads the jars of a folder. Throws the unchecked exceptions of {@code java.lang.module}. */
  static PluginModules of(Path folder) {
    List<ModuleReference> jars =
        ModuleFinder.of(folder).findAll().stream()
            .filter(jar -> !SHARED.contains(jar.descriptor().name()))
            .toList();
    List<ModuleDescriptor> descriptors = jars.stream().map(ModuleReference::descriptor).toList();
    ClassLoader server = PluginModules.class.getClassLoader();
    if (jars.isEmpty()) {
      return new PluginModules(descriptors, parent(), new PluginLoader(jars, server));
    }
    try {
      ModuleLayer layer = parent().defineModulesWithOneLoader(resolve(jars), server);
      return new PluginModules(descriptors, layer, layer.findLoader(descriptors.getFirst().name()));
    } catch (ResolutionException clash) {
      if (descriptors.stream().noneMatch(ModuleDescriptor::isAutomatic)) {
        throw clash;
      }
      PluginLoader loader = new PluginLoader(jars, server);
      return new PluginModules(descriptors, withUnnamedModule(jars, loader), loader);
    }
  }

  /** Returns the providers of engines in these jars. */
  List<ServiceLoader.Provider<StorageEngineProvider>> engines() {
    // The layer lacks the unnamed module, and has the engines of the server too.
    var found =
        loader instanceof PluginLoader
            ? ServiceLoader.load(StorageEngineProvider.class, loader)
            : ServiceLoader.load(layer, StorageEngineProvider.class);
    return found.stream()
        .filter(provider -> loader.equals(provider.type().getClassLoader()))
        .toList();
  }

  private static ModuleLayer withUnnamedModule(List<ModuleReference> jars, PluginLoader loader) {
    // The server's automatic modules too: whoever requires one of them would read them all.
    Map<String, ModuleDescriptor> plain = new TreeMap<>();
    parent().modules().forEach(module -> plain.put(module.getName(), module.getDescriptor()));
    jars.forEach(jar -> plain.put(jar.descriptor().name(), jar.descriptor()));
    plain.values().removeIf(module -> !module.isAutomatic());
    List<ModuleReference> named =
        jars.stream().filter(jar -> !jar.descriptor().isAutomatic()).toList();
    Set<String> services = servicePackages(named);
    Stream<ModuleReference> standIns = plain.values().stream().map(jar -> standIn(jar, services));
    ModuleLayer.Controller controller =
        ModuleLayer.defineModules(
            resolve(Stream.concat(named.stream(), standIns).toList()),
            List.of(parent()),
            // In the plug-in's loader, a stand-in would take its packages from the unnamed module.
            name -> plain.containsKey(name) ? new ClassLoader() {} : loader);
    Module unnamed = loader.getUnnamedModule();
    for (Module module : controller.layer().modules()) {
      controller.addReads(module, unnamed);
      parent().modules().forEach(ofServer -> controller.addReads(module, ofServer));
      for (ModuleDescriptor.Exports exported : module.getDescriptor().exports()) {
        if (!Collections.disjoint(exported.targets(), plain.keySet())) {
          controller.addExports(module, exported.source(), unnamed);
        }
      }
      for (ModuleDescriptor.Opens opened : module.getDescriptor().opens()) {
        if (!Collections.disjoint(opened.targets(), plain.keySet())) {
          controller.addOpens(module, opened.source(), unnamed);
        }
      }
    }
    return controller.layer();
  }

  /** Returns the packages of the services that these modules use or provide. */
  private static Set<String> servicePackages(List<ModuleReference> modules) {
    return modules.stream()
        .map(ModuleReference::descriptor)
        .flatMap(
            module ->
                Stream.concat(
                    module.uses().stream(),
                    module.provides().stream().map(ModuleDescriptor.Provides::service)))
        .map(PluginLoader::packageOf)
        .collect(Collectors.toSet());
  }

  /**
   * Returns a module with a jar's name and no classes, for the modules that require the jar. Java
   * demands that it exports the packages of their services.
   */
  private static ModuleReference standIn(ModuleDescriptor jar, Set<String> services) {
    ModuleDescriptor.Builder module = ModuleDescriptor.newModule(jar.name());
    jar.packages().stream().filter(services::contains).forEach(module::exports);
    return new ModuleReference(module.build(), null) {
      @Override
      public ModuleReader open() {
        throw new IllegalStateException("the class loader reads " + jar.name() + " itself");
      }
    };
  }

  private static Configuration resolve(Collection<ModuleReference> modules) {
    Map<String, ModuleReference> byName = new TreeMap<>();
    modules.forEach(module -> byName.put(module.descriptor().name(), module));
    ModuleFinder finder =
        new ModuleFinder() {
          @Override
          public Optional<ModuleReference> find(String name) {
            return Optional.ofNullable(byName.get(name));
          }

          @Override
          public Set<ModuleReference> findAll() {
            return Set.copyOf(modules);
          }
        };
    return parent().configuration().resolveAndBind(finder, ModuleFinder.of(), byName.keySet());
  }

  /** Returns the layer of the server's modules; the boot layer if it runs on the class path. */
  private static ModuleLayer parent() {
    ModuleLayer own = PluginModules.class.getModule().getLayer();
    return own == null ? ModuleLayer.boot() : own;
  }
}
