package io.metastore.spring.store;

import io.metastore.api.setting.StoreSetting;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.util.StringUtils;

/**
 * Properties with a common prefix that are set, as Spring has bound them.
 *
 * @param values by the rest of the name, such as {@code min-voters}
 */
record PropertyGroup(String prefix, Map<String, Object> values) {
  static PropertyGroup of(String prefix, Record... records) {
    Map<String, Object> values = new HashMap<>();
    for (Record bound : records) {
      DirectFieldAccessor fields = new DirectFieldAccessor(bound);
      for (RecordComponent component : bound.getClass().getRecordComponents()) {
        Object value = fields.getPropertyValue(component.getName());
        if (value != null && !value.equals(List.of())) {
          values.put(DataObjectPropertyName.toDashedForm(component.getName()), value);
        }
      }
    }
    return new PropertyGroup(prefix, values);
  }

  <T> T applyTo(T plain, List<StoreSetting<T>> settings) {
    T made = plain;
    for (StoreSetting<T> setting : settings) {
      Object value = values.get(setting.name());
      if (value instanceof Duration time && !time.isZero()) {
        PropertyValue.atLeast(prefix + setting.name(), time, Duration.ofSeconds(1));
      }
      if (value != null) {
        T before = made;
        String text =
            value instanceof List<?> list
                ? StringUtils.collectionToCommaDelimitedString(list)
                : value.toString();
        made = checked(setting.name(), text, given -> setting.setter().apply(before, given));
      }
    }
    return made;
  }

  <V, T> T checked(String name, V value, Function<V, T> set) {
    try {
      return set.apply(value);
    } catch (IllegalArgumentException e) {
      // The message may begin with the name that the setting has in Java.
      String problem =
          String.valueOf(e.getMessage()).replaceFirst("(?i)^" + name.replace("-", "") + ":? ", "");
      throw new SetupException(
          prefix + name + ": " + StrictBinding.shown(problem) + ".", "Correct the value.");
    }
  }
}
