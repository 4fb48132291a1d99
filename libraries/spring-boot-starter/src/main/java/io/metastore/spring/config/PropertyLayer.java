package io.metastore.spring.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * Active part of an imported document. It becomes a property source of its own, so that Boot's
 * binder combines the parts. Immutable.
 *
 * @param mark name of the {@link ImportMark} above which the part belongs
 * @param name name of the part
 * @param values the value of each property, with its origin
 */
record PropertyLayer(String mark, String name, Map<String, Object> values) {
  private static final Pattern READ_EARLIER =
      Pattern.compile(
          "(metastore|spring\\.main|logging(?!\\.level))([.\\[].*)?", Pattern.CASE_INSENSITIVE);

  /** Takes the properties of a part, except for those that are read before the store opens. */
  static PropertyLayer of(
      String mark, EnumerablePropertySource<?> part, Consumer<String> warnings) {
    Map<String, Object> values = new LinkedHashMap<>();
    List<String> ignored = new ArrayList<>();
    for (String name : part.getPropertyNames()) {
      Object value = part.getProperty(name);
      if (READ_EARLIER.matcher(name).matches()) {
        ignored.add(name);
      } else if (value != null) {
        Object comparable = value instanceof CharSequence ? value.toString() : value;
        values.put(name, OriginTrackedValue.of(comparable, OriginLookup.getOrigin(part, name)));
      }
    }
    if (!ignored.isEmpty()) {
      warnings.accept(
          part.getName() + " cannot set " + ignored + ": these are read before the store opens");
    }
    return new PropertyLayer(mark, part.getName(), Collections.unmodifiableMap(values));
  }

  /** Returns true if two lists of layers have the same properties in the same order. */
  static boolean areSame(List<PropertyLayer> former, List<PropertyLayer> next) {
    return contents(former).equals(contents(next));
  }

  private static List<List<Object>> contents(List<PropertyLayer> layers) {
    return layers.stream()
        .filter(layer -> !layer.values.isEmpty())
        .map(layer -> List.<Object>of(layer.mark, List.copyOf(layer.values.entrySet())))
        .toList();
  }

  /** Returns the names of the properties that were added, changed or removed in any layer. */
  static Set<String> differences(List<PropertyLayer> former, List<PropertyLayer> next) {
    Map<String, List<Object>> before = byName(former);
    Map<String, List<Object>> after = byName(next);
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    names.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
    return names;
  }

  private static Map<String, List<Object>> byName(List<PropertyLayer> layers) {
    Map<String, List<Object>> found = new HashMap<>();
    for (PropertyLayer layer : layers) {
      layer.values.forEach(
          (name, value) ->
              found.computeIfAbsent(name, _ -> new ArrayList<>()).add(List.of(layer.mark, value)));
    }
    return found;
  }
}
