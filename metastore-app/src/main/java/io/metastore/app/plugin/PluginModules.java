package io.metastore.app.plugin;

import io.metastore.api.storage.StorageEngineProvider;
import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.module.ResolutionException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The few jars of a plug-in that stay modules. All others are in the unnamed module of its class
 * loader, because many libraries work only on a class path.
 *
 * <p>A jar stays a module if its descriptor provides an engine, or a service that only a module can
 * offer: one that {@code META-INF/services} lacks, or one that an engine's module uses and may look
 * up in its layer. Such a module is open, and reads all other modules. So it works like a jar on a
 * class path, and keeps its name, its version and its services.
 *
 * <p>If an engine's code asks for its module, the jars that have services but no descriptor are
 * automatic modules, so that the engine finds them in its layer. Stateless.
 */
final class PluginModules {
  private static final String ENGINE = StorageEngineProvider.class.getName();

  /** Module in the plug-in's context class loader, which then finds the services of the layer. */
  private static final String ANCHOR = "io.metastore.plugin.context";

  private PluginModules() {}

  /** Returns the descriptors that provide an engine. */
  static List<ModuleDescriptor> ofEngines(List<JarContents> jars) {
    return jars.stream()
        .flatMap(jar -> jar.declared().stream())
        .filter(module -> module.provides().stream().anyMatch(one -> one.service().equals(ENGINE)))
        .toList();
  }

  /** Defines the modules, before the loader has loaded any class. */
  static void define(List<JarContents> jars, PluginLoader loader) throws IOException {
    List<JarContents> selected = select(jars);
    ModuleLayer.Controller automatic = defineAutomatic(plainProviders(jars, selected), loader);
    Map<String, ModuleDescriptor> all = new TreeMap<>();
    Set<String> named = new HashSet<>();
    for (JarContents jar : selected) {
      ModuleDescriptor module = opened(jar, all);
      all.put(module.name(), module);
      named.add(module.name());
    }
    all.put(ANCHOR, ModuleDescriptor.newModule(ANCHOR).build());
    ModuleLayer.Controller controller =
        ModuleLayer.defineModules(
            resolve(all, automatic.layer()),
            List.of(automatic.layer()),
            name ->
                named.contains(name)
                    ? loader
                    // In the plug-in's loader, a stand-in would take its package from the jars.
                    : name.equals(ANCHOR) ? loader.context() : new ClassLoader() {});
    List<Module> others = new ArrayList<>(controller.layer().modules());
    others.addAll(automatic.layer().modules());
    others.addAll(parent().modules());
    others.add(loader.getUnnamedModule());
    others.add(PluginModules.class.getModule());
    for (Module module : controller.layer().modules()) {
      others.forEach(other -> controller.addReads(module, other));
      automatic.layer().modules().forEach(plain -> automatic.addReads(plain, module));
    }
    shareNativeAccess(automatic, loader.getUnnamedModule());
    shareNativeAccess(controller, loader.getUnnamedModule());
  }

  /**
   * Lets the modules call native code if the plug-in's other jars may, because no option of the JVM
   * reaches them.
   */
  @SuppressWarnings("restricted") // The start script allows this module native access.
  private static void shareNativeAccess(ModuleLayer.Controller controller, Module unnamed) {
    if (unnamed.isNativeAccessEnabled()) {
      controller.layer().modules().forEach(controller::enableNativeAccess);
    }
  }

  /** Returns the jars without a descriptor that an engine may expect in its layer. */
  private static List<ModuleDescriptor> plainProviders(
      List<JarContents> jars, List<JarContents> selected) throws IOException {
    for (JarContents engine : jars) {
      if (engine.asksForItsModule(ENGINE)) {
        Set<String> taken = new HashSet<>();
        selected.forEach(jar -> taken.addAll(jar.packages()));
        return jars.stream()
            .flatMap(jar -> jar.module().stream())
            .map(ModuleReference::descriptor)
            .filter(module -> module.isAutomatic() && !module.provides().isEmpty())
            .filter(module -> Collections.disjoint(taken, module.packages()))
            .toList();
      }
    }
    return List.of();
  }

  /** In a layer of their own, because an automatic module would read the stand-ins. */
  private static ModuleLayer.Controller defineAutomatic(
      List<ModuleDescriptor> modules, PluginLoader loader) {
    String anchor = ANCHOR + ".automatic";
    Map<String, ModuleDescriptor> all = new TreeMap<>();
    modules.forEach(module -> all.put(module.name(), module));
    all.put(anchor, ModuleDescriptor.newModule(anchor).build());
    try {
      return ModuleLayer.defineModules(
          resolve(all, parent()),
          List.of(parent()),
          name -> name.equals(anchor) ? loader.context() : loader);
    } catch (ResolutionException sharedPackage) {
      // Only a class path lets these jars share a package with each other, or with the server.
      return defineAutomatic(List.of(), loader);
    }
  }

  private static List<JarContents> select(List<JarContents> jars) {
    List<ModuleDescriptor> engines = ofEngines(jars);
    Set<String> used =
        engines.stream().flatMap(engine -> engine.uses().stream()).collect(Collectors.toSet());
    Stream<JarContents> ofEngines =
        jars.stream().filter(jar -> jar.declared().filter(engines::contains).isPresent());
    Stream<JarContents> ofServices =
        jars.stream()
            .filter(jar -> jar.declared().isPresent())
            .filter(
                jar ->
                    !jar.providers().equals(jar.listed())
                        || !Collections.disjoint(jar.providers().keySet(), used));
    List<JarContents> selected = new ArrayList<>();
    Set<String> taken = new HashSet<>();
    for (JarContents jar : Stream.concat(ofEngines, ofServices).toList()) {
      // Two modules of one loader cannot share a package.
      if (Collections.disjoint(taken, jar.packages())) {
        taken.addAll(jar.packages());
        selected.add(jar);
      }
    }
    return selected;
  }

  /** Returns an open module with the jar's services. Adds the stand-ins that it requires. */
  private static ModuleDescriptor opened(JarContents jar, Map<String, ModuleDescriptor> standIns) {
    ModuleDescriptor declared = jar.declared().orElseThrow();
    ModuleDescriptor.Builder module = ModuleDescriptor.newOpenModule(declared.name());
    declared.version().ifPresent(module::version);
    Set<String> own = new HashSet<>(declared.packages());
    own.retainAll(jar.packages());
    own.forEach(module::exports);
    Set<String> services = new HashSet<>();
    for (String service : declared.uses()) {
      if (canExist(service)) {
        module.uses(service);
        services.add(service);
      }
    }
    jar.providers()
        .forEach(
            (service, all) -> {
              List<String> providers =
                  all.stream().filter(name -> own.contains(PluginLoader.packageOf(name))).toList();
              if (canExist(service) && !providers.isEmpty()) {
                module.provides(service, providers);
                services.add(service);
              }
            });
    services.stream()
        .map(PluginLoader::packageOf)
        .filter(name -> !own.contains(name))
        .map(name -> exporter(name, standIns))
        .distinct()
        .forEach(module::requires);
    return module.build();
  }

  /** Returns false for a service of a JDK module that the runtime lacks. */
  private static boolean canExist(String service) {
    return !service.startsWith("java.") || jdkModule(PluginLoader.packageOf(service)).isPresent();
  }

  private static Optional<String> jdkModule(String packageName) {
    return PluginLoader.jdkModules()
        .filter(module -> module.getPackages().contains(packageName))
        .map(Module::getName)
        .findAny();
  }

  /**
   * Java demands that a module requires the exporter of each service's package. Outside the JDK, a
   * stand-in without classes plays that part.
   */
  private static String exporter(String packageName, Map<String, ModuleDescriptor> standIns) {
    return jdkModule(packageName)
        .orElseGet(
            () -> {
              String name = "io.metastore.plugin.service." + packageName;
              standIns.put(name, ModuleDescriptor.newModule(name).exports(packageName).build());
              return name;
            });
  }

  private static Configuration resolve(Map<String, ModuleDescriptor> modules, ModuleLayer parent) {
    Map<String, ModuleReference> byName = new TreeMap<>();
    modules.forEach((name, module) -> byName.put(name, reference(module)));
    ModuleFinder finder =
        new ModuleFinder() {
          @Override
          public Optional<ModuleReference> find(String name) {
            return Optional.ofNullable(byName.get(name));
          }

          @Override
          public Set<ModuleReference> findAll() {
            return Set.copyOf(byName.values());
          }
        };
    return parent.configuration().resolve(finder, ModuleFinder.of(), byName.keySet());
  }

  private static ModuleReference reference(ModuleDescriptor module) {
    return new ModuleReference(module, null) {
      @Override
      public ModuleReader open() {
        throw new IllegalStateException("the class loader reads " + module.name() + " itself");
      }
    };
  }

  /** Returns the layer of the server's modules; the boot layer if it runs on the class path. */
  static ModuleLayer parent() {
    ModuleLayer own = PluginModules.class.getModule().getLayer();
    return own == null ? ModuleLayer.boot() : own;
  }
}
