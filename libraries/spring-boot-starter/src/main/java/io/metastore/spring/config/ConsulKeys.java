package io.metastore.spring.config;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.MetastoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Warnings about keys that have the form of Spring Cloud Consul, which an import does not read. */
final class ConsulKeys {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private ConsulKeys() {}

  /** Finds profiles after a comma, and documents in the key {@code data}. */
  static List<String> warnings(ConfigImport folder, List<String> names, List<KeyValue> entries) {
    List<String> warnings = new ArrayList<>();
    for (String name : names) {
      String start = folder.path() + name;
      entries.stream()
          .map(KeyValue::keyText)
          .filter(key -> key.startsWith(start + ","))
          .findFirst()
          .map(key -> ignored(key, start + "-" + key.substring(start.length() + 1)))
          .ifPresent(warnings::add);
      for (KeyValue entry : entries) {
        String key = entry.keyText();
        if (key.startsWith(start)
            && key.substring(start.length()).matches("(-[^/]+)?/data")
            && entry.valueText().matches("(?s).*(=|:\\s).*")) {
          warnings.add(
              "%s is the property 'data', not a document as in Consul. Store a document as %s.yaml or .properties"
                  .formatted(key, key.substring(0, key.lastIndexOf('/'))));
        }
      }
    }
    return warnings;
  }

  /** Looks for the keys of an empty folder without their leading slash. */
  static List<String> withoutSlash(Metastore store, ConfigImport folder, List<String> names) {
    List<String> warnings = new ArrayList<>();
    try {
      for (String name : names) {
        Range range = Range.of(Keys.prefix(folder.path().substring(1) + name));
        for (KeyValue entry :
            store.withTimeout(TIMEOUT).range(range.keysOnly().limit(1).serializable()).entries()) {
          warnings.add(ignored(entry.keyText(), "/" + entry.keyText().replaceFirst(",", "-")));
        }
      }
    } catch (MetastoreException e) {
      LoggerFactory.getLogger(ConsulKeys.class).debug("No search for keys of Consul", e);
    }
    return warnings;
  }

  private static String ignored(String key, String instead) {
    return "%s is not imported, nor are other keys in this form of Consul. Name it %s"
        .formatted(key, instead);
  }
}
