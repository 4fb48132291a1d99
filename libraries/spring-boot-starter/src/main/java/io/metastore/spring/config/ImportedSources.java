package io.metastore.spring.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** One version of the imported property sources, with their decrypted values. */
final class ImportedSources {
  /** Makes names unique, because two versions are in the environment during a change. */
  private static final AtomicLong VERSIONS = new AtomicLong();

  /** A source and the mark above which it belongs; without a mark it is the highest source. */
  private record Ranked(PropertySource<?> source, @Nullable String mark) {
    void addTo(MutablePropertySources target, PropertySource<?> added) {
      if (mark == null) {
        target.addFirst(added);
      } else {
        target.addBefore(mark, added);
      }
    }
  }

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
    List<PropertySource<?>> former = former(target);
    sources.forEach(ranked -> ranked.addTo(target, ranked.source()));
    former.reversed().forEach(source -> target.remove(source.getName()));
  }

  private static List<PropertySource<?>> former(MutablePropertySources target) {
    return target.stream().filter(it -> isImported(it) || Decryption.isReplaced(it)).toList();
  }

  /** Runs an action whose thread sees this version, while all others keep the former one. */
  void preview(MutablePropertySources target, Runnable action) {
    ScopedValue<Boolean> inside = ScopedValue.newInstance();
    List<PropertySource<?>> former = former(target);
    try {
      former.forEach(it -> target.replace(it.getName(), shownIf(() -> !inside.isBound(), it)));
      sources.forEach(it -> it.addTo(target, shownIf(inside::isBound, it.source())));
      ScopedValue.where(inside, true).run(action);
    } finally {
      sources.forEach(it -> target.remove(it.source().getName()));
      former.forEach(it -> target.replace(it.getName(), it));
    }
  }

  /**
   * Boot's binder caches the names of a source for all threads. But if a source wraps an
   * environment, the binder asks that environment for its sources each time.
   */
  private static PropertySource<?> shownIf(BooleanSupplier shown, PropertySource<?> original) {
    Environment wrapped =
        new AbstractEnvironment() {
          @Override
          public MutablePropertySources getPropertySources() {
            MutablePropertySources visible = new MutablePropertySources();
            if (shown.getAsBoolean()) {
              visible.addLast(original);
            }
            return visible;
          }
        };
    return new EnumerablePropertySource<>(original.getName(), wrapped) {
      @Override
      public @Nullable Object getProperty(String property) {
        return shown.getAsBoolean() ? original.getProperty(property) : null;
      }

      @Override
      public String[] getPropertyNames() {
        return shown.getAsBoolean() && original instanceof EnumerablePropertySource<?> listed
            ? listed.getPropertyNames()
            : new String[0];
      }
    };
  }
}
