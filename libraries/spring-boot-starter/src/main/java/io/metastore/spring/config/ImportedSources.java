package io.metastore.spring.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** One version of the imported property sources, with their decrypted values. */
final class ImportedSources {
  /** Makes names unique, because two versions are in the environment during a change. */
  private static final AtomicLong VERSIONS = new AtomicLong();

  /** A source and the mark above which it belongs; without a mark it is the highest source. */
  private record Ranked(PropertySource<?> source, @Nullable String mark) {}

  /** The highest source comes first. */
  private final List<Ranked> sources = new ArrayList<>();

  /** Prepares the sources, and leaves the application's environment as it is. */
  ImportedSources(ConfigurableApplicationContext context, List<PropertyLayer> layers) {
    String version = " (version " + VERSIONS.incrementAndGet() + ")";
    for (PropertyLayer layer : layers) {
      String name = (isImported(layer.name()) ? "" : ConfigImport.SCHEME) + layer.name() + version;
      var source = new OriginTrackedMapPropertySource(name, layer.values(), true);
      sources.add(new Ranked(Decryption.byJasypt(context, source), layer.mark()));
    }
    MutablePropertySources current = context.getEnvironment().getPropertySources();
    if (Decryption.needsSpringCloud(current, layers)) {
      Map<String, Object> plain = Decryption.bySpringCloud(context, appliedToCopyOf(current));
      // The name keeps the word, so that the next version knows that it has to decrypt too.
      String name = ConfigImport.SCHEME + Decryption.SOURCE_NAME + version;
      sources.addFirst(new Ranked(new SystemEnvironmentPropertySource(name, plain), null));
    }
  }

  /** Returns true for a source of any version, also for one that a parent context has imported. */
  static boolean isImported(PropertySource<?> source) {
    return isImported(source.getName());
  }

  private static boolean isImported(String name) {
    return name.startsWith(ConfigImport.SCHEME);
  }

  MutablePropertySources appliedToCopyOf(MutablePropertySources original) {
    MutablePropertySources copy = new MutablePropertySources(original);
    applyTo(copy);
    return copy;
  }

  /**
   * Replaces the former version. Spring cannot replace several sources in one step. So the new
   * sources are added from the highest down, and then the former ones are removed from the lowest
   * up. In between, the highest source with a property has either its former value or its new one.
   */
  void applyTo(MutablePropertySources target) {
    List<PropertySource<?>> former =
        target.stream().filter(it -> isImported(it) || Decryption.isReplaced(it)).toList();
    for (Ranked ranked : sources) {
      if (ranked.mark() == null) {
        target.addFirst(ranked.source());
      } else {
        target.addBefore(ranked.mark(), ranked.source());
      }
    }
    former.reversed().forEach(source -> target.remove(source.getName()));
  }
}
