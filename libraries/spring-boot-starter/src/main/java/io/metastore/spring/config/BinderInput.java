package io.metastore.spring.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySources;

/** What Boot's binder sees in some property sources. Random values stay placeholders. */
record BinderInput(Iterable<ConfigurationPropertySource> sources, PlaceholdersResolver resolver) {
  static BinderInput of(PropertySources original) {
    MutablePropertySources copy = new MutablePropertySources(original);
    // Boot's first source is a view of the originals, in which placeholders would find old values.
    ConfigurationPropertySources.attach(new AbstractEnvironment(copy) {});
    original.stream()
        .filter(source -> source.getSource() instanceof Random)
        .forEach(random -> copy.remove(random.getName()));
    return new BinderInput(
        ConfigurationPropertySources.from(copy), new PropertySourcesPlaceholdersResolver(copy));
  }

  Binder binder() {
    return new Binder(sources, resolver);
  }

  /** Returns all properties below a prefix, in a form that can be compared. */
  List<Object> below(String text) {
    ConfigurationPropertyName prefix = ConfigurationPropertyName.adapt(text, '.');
    List<Object> input = new ArrayList<>();
    for (ConfigurationPropertySource source : sources) {
      if (source instanceof IterableConfigurationPropertySource names) {
        input.add(
            names.stream()
                .filter(name -> prefix.equals(name) || prefix.isAncestorOf(name))
                .map(name -> List.of(spelling(name), resolved(source, name)))
                .toList());
      }
    }
    input.removeIf(List.of()::equals);
    return input;
  }

  /** The keys of maps keep their spelling. */
  private static List<String> spelling(ConfigurationPropertyName name) {
    return IntStream.range(0, name.getNumberOfElements())
        .mapToObj(index -> name.getElement(index, Form.ORIGINAL))
        .toList();
  }

  private Object resolved(ConfigurationPropertySource source, ConfigurationPropertyName name) {
    try {
      ConfigurationProperty property = source.getConfigurationProperty(name);
      return property == null ? "" : resolver.resolvePlaceholders(property.getValue());
    } catch (RuntimeException e) {
      // A cycle of placeholders, or a bad cipher. The binder reports it if a bean uses the value.
      return e.getClass();
    }
  }
}
