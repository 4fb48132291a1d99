package io.metastore.spring.config;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;

/**
 * Properties that a change affects: the changed ones, and those whose placeholders refer to them.
 *
 * @param names the affected properties
 * @param groups all ancestors of these properties
 */
record AffectedNames(Set<ConfigurationPropertyName> names, Set<ConfigurationPropertyName> groups) {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:{}$]+)");

  static AffectedNames of(Collection<String> changed, PropertySources sources) {
    Map<ConfigurationPropertyName, List<String>> users = usersOfPlaceholders(sources);
    Set<ConfigurationPropertyName> names = new HashSet<>();
    Set<ConfigurationPropertyName> groups = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(changed);
    while (!open.isEmpty()) {
      ConfigurationPropertyName name = LayeredProperties.name(open.remove());
      if (names.add(name)) {
        open.addAll(users.getOrDefault(name, List.of()));
        for (int size = 0; size < name.getNumberOfElements(); size++) {
          groups.add(name.chop(size));
        }
      }
    }
    return new AffectedNames(names, groups);
  }

  private static Map<ConfigurationPropertyName, List<String>> usersOfPlaceholders(
      PropertySources sources) {
    Map<ConfigurationPropertyName, List<String>> users = new HashMap<>();
    for (PropertySource<?> source : sources) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        for (String user : listed.getPropertyNames()) {
          if (listed.getProperty(user) instanceof String value) {
            PLACEHOLDER
                .matcher(value)
                .results()
                .map(found -> LayeredProperties.name(found.group(1)))
                .forEach(used -> users.computeIfAbsent(used, key -> new ArrayList<>()).add(user));
          }
        }
      }
    }
    return users;
  }

  /** Returns true if this property, or one below it, is affected. */
  boolean touches(ConfigurationPropertyName name) {
    return names.contains(name) || groups.contains(name);
  }
}
