package io.metastore.spring.config;

import io.metastore.api.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Keys of one pass. Each prefix is read once, when an import first needs it. Not thread-safe. */
final class ImportedKeys {
  private final Function<ConfigImport, List<KeyValue>> reader;
  private final Map<String, List<KeyValue>> byPrefix = new LinkedHashMap<>();

  /** The reader returns all entries with the prefix of an import. */
  ImportedKeys(Function<ConfigImport, List<KeyValue>> reader) {
    this.reader = reader;
  }

  /** Returns the entries with the prefix of an import, in the order of their keys. */
  List<KeyValue> of(ConfigImport location) {
    String prefix = location.prefix();
    String wider = byPrefix.keySet().stream().filter(prefix::startsWith).findFirst().orElse(prefix);
    return byPrefix.computeIfAbsent(wider, _ -> reader.apply(location)).stream()
        .filter(entry -> entry.keyText().startsWith(prefix))
        .toList();
  }

  /** Returns the prefixes that were read. */
  Set<String> prefixes() {
    return Set.copyOf(byPrefix.keySet());
  }
}
