package io.metastore.app.config;

import io.metastore.app.config.YamlDocument.Entry;
import io.metastore.app.config.value.GoNumber;
import io.metastore.app.config.value.Setting;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Configuration file: a mapping from names of settings to scalars, lists or mappings. Its values
 * become the text that the flag would have. Source: etcd {@code server/embed/config.go}.
 */
final class ConfigFile {
  /** Settings of etcd that are a number of nanoseconds in its file. */
  private static final List<Setting<?>> NANOSECONDS =
      List.of(
          LoggingSettings.WARNING_APPLY_DURATION,
          LoggingSettings.WARNING_UNARY_REQUEST_DURATION,
          Settings.WATCH_PROGRESS_NOTIFY_INTERVAL,
          ConnectionSettings.GRPC_KEEPALIVE_MIN_TIME,
          ConnectionSettings.GRPC_KEEPALIVE_INTERVAL,
          ConnectionSettings.GRPC_KEEPALIVE_TIMEOUT,
          CorruptionSettings.CORRUPT_CHECK_TIME);

  private static final BigInteger NANOS_PER_MILLI = BigInteger.valueOf(1_000_000);

  /**
   * Enough for the items of {@code metastore.auto-cluster.addresses}. An alias can make a cycle.
   */
  private static final int DEPTH_MAX = 3;

  private final String file;
  private final YamlDocument document;
  private final Map<String, Value> values = new HashMap<>();
  private final Map<String, String> typed = new HashMap<>();
  private final Map<String, Entry> unknown = new LinkedHashMap<>();
  private final List<String> warnings = new ArrayList<>();

  private ConfigFile(String file) {
    this.file = file;
    this.document = new YamlDocument(file);
  }

  /**
   * Reads a file.
   *
   * @param given name of the file as the operator wrote it
   */
  static ConfigFile read(Value given, Path file) throws ConfigException {
    if (Files.isDirectory(file)) {
      throw given.refuse("is a directory, not a file");
    }
    byte[] content;
    try {
      content = Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      throw given.refuse("there is no such file");
    } catch (IOException e) {
      throw given.refuse("cannot be read: " + e.getMessage());
    }
    ConfigFile read = new ConfigFile(file.toString());
    for (Entry entry : read.document.entries(content)) {
      if (FileKeys.isSection(entry.key()) && entry.value() instanceof MappingNode section) {
        for (Entry inner : read.document.entries(section)) {
          read.add(FileKeys.flag(entry.key(), inner.key()), inner);
        }
      } else {
        read.add(entry.key(), entry);
      }
    }
    read.warnings.addAll(read.document.warnings());
    read.checkUnknownKeys();
    return read;
  }

  /** Returns the values by the names of their settings. */
  Map<String, Value> values() {
    return Map.copyOf(values);
  }

  /** Returns the warnings about the file, one line each. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Returns the text of each key, also of unknown and empty ones. Dots join nested keys. */
  Map<String, String> typed() {
    return Map.copyOf(typed);
  }

  private void addTyped(String key, Node value, int depth) {
    typed.merge(key, value instanceof ScalarNode scalar ? scalar.getValue() : "", String::concat);
    if (depth < DEPTH_MAX && value instanceof SequenceNode list) {
      list.getValue().forEach(item -> addTyped(key, item, depth + 1));
    } else if (depth < DEPTH_MAX && value instanceof MappingNode mapping) {
      for (NodeTuple pair : mapping.getValue()) {
        if (pair.getKeyNode() instanceof ScalarNode inner) {
          addTyped(key + "." + inner.getValue(), pair.getValueNode(), depth + 1);
        }
      }
    }
  }

  private void add(String flag, Entry entry) throws ConfigException {
    addTyped(entry.key(), entry.value(), 0);
    Optional<Setting<?>> setting = Settings.named(flag);
    Optional<String> name = setting.<String>map(Setting::name).or(() -> EtcdFlags.canonical(flag));
    if (name.isEmpty()) {
      unknown.put(flag, entry);
    } else if (name.get().equals(Settings.CONFIG_FILE.name())) {
      warnings.add(at(entry) + flag + " is ignored inside a configuration file");
    } else if (!YamlDocument.isNull(entry.value())) {
      // As in the environment, a setting without a value counts as not set.
      boolean pairs = setting.isPresent() && setting.get().repeatable();
      Value value = Value.file(flag, file, text(flag, pairs, entry.value()));
      boolean nanoseconds = setting.filter(NANOSECONDS::contains).isPresent();
      values.put(name.get(), nanoseconds ? withUnit(value) : value);
    }
  }

  private Value withUnit(Value duration) {
    Optional<BigInteger> nanos = GoNumber.parse(duration.text());
    if (nanos.isPresent()
        && nanos.get().signum() > 0
        && nanos.get().compareTo(NANOS_PER_MILLI) < 0) {
      warnings.add(duration.spelled() + ": means nanoseconds, as in etcd; add a unit, such as s");
    }
    return nanos.map(number -> duration.meaning(number + "ns")).orElse(duration);
  }

  /** Warns of keys that are no settings, which etcd passes over, or refuses a dangerous one. */
  private void checkUnknownKeys() throws ConfigException {
    for (Map.Entry<String, Entry> key : unknown.entrySet()) {
      Entry entry = key.getValue();
      Optional<String> meant = FileKeys.nearest(key.getKey());
      String line =
          at(entry)
              + entry.key()
              + " is not a setting"
              + meant.map(name -> "; did you mean " + name + "?").orElse("");
      boolean off =
          YamlDocument.isNull(entry.value())
              || (entry.value() instanceof ScalarNode scalar && EtcdFlags.isOff(scalar.getValue()));
      if (!off
          && meant
              .filter(name -> FileKeys.protects(name) && !values.containsKey(name))
              .isPresent()) {
        throw new ConfigException(line);
      }
      warnings.add(line);
    }
  }

  private String at(Entry entry) {
    return file + ":" + entry.line() + ": ";
  }

  private String text(String key, boolean pairs, Node value) throws ConfigException {
    StringJoiner joined = new StringJoiner(",");
    if (value instanceof SequenceNode list) {
      for (Node item : list.getValue()) {
        joined.add(scalar(key, item));
      }
    } else if (value instanceof MappingNode mapping && pairs) {
      for (NodeTuple pair : mapping.getValue()) {
        joined.add(scalar(key, pair.getKeyNode()) + "=" + scalar(key, pair.getValueNode()));
      }
    } else {
      joined.add(scalar(key, value));
    }
    return joined.toString();
  }

  private String scalar(String key, Node value) throws ConfigException {
    if (value instanceof ScalarNode scalar && !YamlDocument.isNull(scalar)) {
      return scalar.getValue();
    }
    String found =
        switch (value) {
          case SequenceNode list -> "a list in a list";
          case MappingNode mapping -> "a mapping";
          default -> "nothing";
        };
    throw new ConfigException(
        key + " in " + file + ": must be a text, a number or a list, not " + found);
  }
}
