package io.metastore.spring.config;

import io.metastore.api.KeyValue;
import io.metastore.api.error.MetastoreException;
import io.metastore.spring.store.SetupException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/**
 * One run of Boot's {@code ConfigData} over the stored documents. Boot activates their parts,
 * follows their imports, and ranks them. Used by one thread.
 *
 * <p>The run has an environment of its own, with only the imports of the store. So the
 * application's files and its other imports, such as a vault, are not read again. The result has
 * the same marks as the application's environment, and each part belongs to the next mark below it.
 */
final class ConfigDataPass {
  /** Location of {@link #files}. No import can have it, as it is neither folder nor document. */
  static final String FILE_LOCATION = ConfigImport.SCHEME + "file";

  /** Boot creates the resolvers itself, and its way to pass them objects differs in Boot 4. */
  private static final ScopedValue<ConfigDataPass> RUNNING = ScopedValue.newInstance();

  private final ApplicationImports imports;
  private final ImportedKeys keys;
  private final Set<String> warnings = new LinkedHashSet<>();

  ConfigDataPass(ApplicationImports imports, ImportedKeys keys) {
    this.imports = imports;
    this.keys = keys;
  }

  /** Returns the pass of this thread; null while Boot reads the application's files. */
  static @Nullable ConfigDataPass running() {
    return RUNNING.isBound() ? RUNNING.get() : null;
  }

  /**
   * Returns the active parts of all documents, the highest first.
   *
   * @throws SetupException if a document is malformed or missing; the message has no values
   */
  List<PropertyLayer> run(ConfigurableApplicationContext context) {
    Map<String, Object> locations = importProperties("", false);
    locations.put("spring.config.location", "optional:" + FILE_LOCATION);
    ConfigurableEnvironment own = PassEnvironment.of(context.getEnvironment(), locations);
    List<PropertySource<?>> before = own.getPropertySources().stream().toList();
    ClassLoader loader = ClassUtils.overrideThreadContextClassLoader(context.getClassLoader());
    try {
      ScopedValue.where(RUNNING, this).run(() -> ConfigDataEnvironmentPostProcessor.applyTo(own));
    } catch (SetupException | MetastoreException e) {
      throw e;
    } catch (ConfigDataException | BindException | IllegalArgumentException e) {
      throw refused(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      // The parser of an imported file may quote that file.
      throw refused("An import in them has failed with " + e.getClass().getName());
    } finally {
      ClassUtils.overrideThreadContextClassLoader(loader);
    }
    requireSameProfiles(own, context.getEnvironment());
    return layers(own.getPropertySources().stream().filter(it -> !before.contains(it)).toList());
  }

  private List<PropertyLayer> layers(List<PropertySource<?>> sources) {
    List<PropertyLayer> layers = new ArrayList<>();
    String mark = null;
    for (PropertySource<?> source : sources.reversed()) {
      if (source instanceof ImportMark) {
        mark = source.getName();
      } else if (mark != null && source instanceof EnumerablePropertySource<?> part) {
        layers.addFirst(PropertyLayer.of(mark, part, warnings::add));
      } else if (mark != null) {
        throw refused(source.getName() + " cannot list its properties");
      }
    }
    return layers;
  }

  private void requireSameProfiles(Environment withDocuments, Environment application) {
    Set<String> wanted = profiles(withDocuments);
    // The pass begins with the application's profiles, so Boot only shows those that are added.
    List<String> lists = new ArrayList<>(List.of("spring.profiles.active"));
    wanted.forEach(profile -> lists.add("spring.profiles.group." + profile));
    for (String list : lists) {
      ConfigurationPropertyName name = ConfigurationPropertyName.adapt(list, '.');
      Bindable<Set<String>> names = Bindable.setOf(String.class);
      Binder.get(withDocuments)
          .bind(name, names)
          .ifBound(
              stored ->
                  Binder.get(application).bind(name, names).orElse(Set.of()).stream()
                      .filter(profile -> !stored.contains(profile))
                      .forEach(wanted::remove));
    }
    if (!wanted.equals(profiles(application))) {
      throw new SetupException(
          "The documents of %s change the profiles from %s to %s, but the profiles are fixed before the store opens."
              .formatted(imports, profiles(application), wanted),
          "Move spring.profiles.* from the store to the application's files or arguments.");
    }
  }

  private static Set<String> profiles(Environment environment) {
    String[] active = environment.getActiveProfiles();
    return new TreeSet<>(List.of(active.length > 0 ? active : environment.getDefaultProfiles()));
  }

  private SetupException refused(String reason) {
    return new SetupException(
        "Spring Boot refuses the documents of " + imports + ". " + reason + ".",
        "Correct spring.config.* and spring.profiles.* in these documents.");
  }

  /** Returns what is amiss in the keys that were read, but does not stop the application. */
  Set<String> warnings() {
    return warnings;
  }

  /**
   * Returns a stand-in for each of the application's files that has imports. They are separate,
   * because Boot ranks some documents of profiles above all imports of the same file.
   *
   * @param late selects the imports that only a profile brings in, which Boot ranks differently
   */
  List<ImportResource> files(boolean late) {
    return imports.marks().stream()
        .filter(mark -> mark.isLate() == late)
        .map(ImportMark::file)
        .filter(file -> !file.isEmpty())
        .distinct()
        .map(
            file ->
                new MapPropertySource(file + (late ? ", late" : ""), importProperties(file, late)))
        .map(source -> new ImportResource(source.getName(), List.of(source), false))
        .toList();
  }

  private Map<String, Object> importProperties(String file, boolean late) {
    Map<String, Object> properties = new HashMap<>();
    for (ImportMark mark : imports.marks()) {
      if (mark.file().equals(file) && mark.isLate() == late) {
        properties.put(
            "spring.config.import[" + properties.size() + "]", mark.location().location());
      }
    }
    return properties;
  }

  /** Returns the documents of an import that belong to no profile. */
  List<ImportResource> documents(ConfigImport location) {
    List<ImportResource> found = find(location, "");
    boolean exists = location.isFolder() ? !keys.of(location).isEmpty() : !found.isEmpty();
    if (!exists && location.mustExist() && !imports.mayBeMissing()) {
      throw new SetupException(
          "The import " + location + " does not exist in the store.",
          "Correct its name or store it. If it may be missing, import optional:" + location + ".");
    }
    if (location.isFolder()) {
      warnings.addAll(ConsulKeys.warnings(location, imports.names(), keys.of(location)));
    }
    // Boot demands that a required location gives a resource.
    return found.isEmpty()
        ? List.of(new ImportResource("empty " + location, List.of(), false))
        : found;
  }

  /** Returns the documents of an import for one profile. */
  List<ImportResource> documents(ConfigImport location, String profile) {
    return find(location, "-" + profile);
  }

  private List<ImportResource> find(ConfigImport location, String suffix) {
    List<KeyValue> all = keys.of(location);
    List<ImportResource> found = new ArrayList<>();
    for (String key : location.keys(imports.names(), suffix)) {
      boolean folder = key.endsWith("/");
      List<KeyValue> entries =
          all.stream()
              .filter(it -> folder ? it.keyText().startsWith(key) : it.keyText().equals(key))
              .toList();
      if (!entries.isEmpty()) {
        List<PropertySource<?>> parts =
            folder
                ? List.of(StoredDocument.ofSingleKeys(key, entries))
                : StoredDocument.parts(entries.getFirst());
        found.add(new ImportResource(ConfigImport.SCHEME + key, parts, !suffix.isEmpty()));
      }
    }
    return found;
  }
}
