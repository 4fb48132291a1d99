package io.metastore.app.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.FindException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * What one jar of a plug-in contains. A folder with a module descriptor counts as a jar.
 *
 * @param packages those that have classes
 * @param listed providers in {@code META-INF/services}, by service
 * @param module empty if Java accepts the jar neither as an explicit nor as an automatic module
 */
record JarContents(
    Path path,
    Set<String> packages,
    Map<String, List<String>> listed,
    Optional<ModuleReference> module) {
  private static final String SERVICES = "META-INF/services/";
  private static final String DESCRIPTOR = "module-info.class";

  /** Reads the jars of a folder, in the order of their names. */
  static List<JarContents> in(Path folder) throws IOException {
    if (isModuleFolder(folder)) {
      return List.of(ofFolder(folder));
    }
    List<JarContents> jars = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        if (isModuleFolder(entry)) {
          jars.add(ofFolder(entry));
        } else if (Files.isRegularFile(entry) && entry.toString().endsWith(".jar")) {
          jars.add(ofJar(entry));
        }
      }
    }
    return jars;
  }

  private static boolean isModuleFolder(Path path) {
    return Files.exists(path.resolve(DESCRIPTOR));
  }

  private static JarContents ofFolder(Path folder) {
    ModuleReference module = ModuleFinder.of(folder).findAll().iterator().next();
    return new JarContents(folder, module.descriptor().packages(), Map.of(), Optional.of(module));
  }

  private static JarContents ofJar(Path path) throws IOException {
    Set<String> packages = new HashSet<>();
    Map<String, List<String>> listed = new TreeMap<>();
    try (JarFile jar = new JarFile(path.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
      for (JarEntry entry : jar.versionedStream().filter(each -> !each.isDirectory()).toList()) {
        String name = entry.getName();
        if (name.startsWith(SERVICES)) {
          listed.put(name.substring(SERVICES.length()), classNames(jar, entry));
        } else if (name.endsWith(".class") && !name.equals(DESCRIPTOR)) {
          packages.add(name.substring(0, Math.max(0, name.lastIndexOf('/'))).replace('/', '.'));
        }
      }
    } catch (IOException e) {
      throw new IOException("cannot read " + path.getFileName() + ", so copy it again", e);
    }
    return new JarContents(path, packages, listed, module(path));
  }

  private static List<String> classNames(JarFile jar, JarEntry services) throws IOException {
    try (InputStream content = jar.getInputStream(services)) {
      return new String(content.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.replaceFirst("#.*", "").strip())
          .filter(line -> !line.isEmpty())
          .toList();
    }
  }

  private static Optional<ModuleReference> module(Path jar) {
    try {
      return ModuleFinder.of(jar).findAll().stream().findFirst();
    } catch (FindException noModule) {
      // For example because of its name. A class path takes such a jar.
      return Optional.empty();
    }
  }

  /** Returns the name that the jar has as a module. */
  Optional<String> moduleName() {
    return module.map(found -> found.descriptor().name());
  }

  /** Returns the module descriptor that the jar's author has written. */
  Optional<ModuleDescriptor> declared() {
    return module.map(ModuleReference::descriptor).filter(found -> !found.isAutomatic());
  }

  /** Returns true if a class in the package of a provider of a service names {@link Module}. */
  boolean asksForItsModule(String service) throws IOException {
    List<String> folders =
        providers().getOrDefault(service, List.of()).stream()
            .map(provider -> PluginLoader.packageOf(provider).replace('.', '/') + "/")
            .toList();
    if (folders.isEmpty() || module.isEmpty()) {
      return false;
    }
    try (ModuleReader reader = module.get().open();
        Stream<String> names = reader.list()) {
      for (String name : names.filter(each -> each.endsWith(".class")).toList()) {
        if (folders.contains(name.substring(0, name.lastIndexOf('/') + 1))) {
          try (InputStream code = reader.open(name).orElseThrow()) {
            String text = new String(code.readAllBytes(), StandardCharsets.ISO_8859_1);
            if (text.contains("java/lang/Module")) {
              return true;
            }
          }
        }
      }
    }
    return false;
  }

  /** Returns the providers that the descriptor or {@code META-INF/services} names, by service. */
  Map<String, List<String>> providers() {
    Map<String, List<String>> all = new TreeMap<>(listed);
    for (ModuleDescriptor.Provides service :
        declared().map(ModuleDescriptor::provides).orElse(Set.of())) {
      all.merge(
          service.service(),
          service.providers(),
          (first, more) -> Stream.concat(first.stream(), more.stream()).distinct().toList());
    }
    return all;
  }
}
