package io.metastore.spring.config;

import io.metastore.api.KeyValue;
import io.metastore.spring.store.SetupException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.util.FileCopyUtils;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Reader of YAML, properties files and single properties in keys. Boot's parsers do the work. */
final class StoredDocument {
  /** A character beyond ASCII, with or without a backslash; or any other escape sequence. */
  private static final Pattern BEYOND_ASCII = Pattern.compile("\\\\?(\\P{ASCII})|\\\\\\\\");

  private record KeyOrigin(String key) implements Origin {
    @Override
    public String toString() {
      return ConfigImport.SCHEME + key;
    }
  }

  private StoredDocument() {}

  /**
   * Returns the parts of a document, active or not. A later part overrides an earlier one.
   *
   * @throws SetupException if the document is malformed; the message does not quote it
   */
  static List<PropertySource<?>> parts(KeyValue entry) {
    String text = text(entry);
    List<PropertySource<?>> parts = parse(entry, text);
    for (PropertySource<?> part : parts) {
      // Boot gives this name to YAML that is only a text or a list.
      if ((part.containsProperty("document") || part.containsProperty("document[0]"))
          && !text.contains("document")) {
        throw malformed(entry, "it has no lines of the form 'name: value'");
      }
    }
    return parts;
  }

  /** Returns the keys of a folder as one document, in which each key is a property. */
  static PropertySource<?> ofSingleKeys(String folder, List<KeyValue> entries) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (KeyValue entry : entries) {
      String key = entry.keyText();
      if (!key.endsWith("/")) {
        // A slash within brackets is part of the key of a map.
        values.put(
            key.substring(folder.length()).replaceAll("/(?![^\\[\\]]*+\\])", "."),
            OriginTrackedValue.of(withoutBlankLines(text(entry)), new KeyOrigin(key)));
      }
    }
    return new OriginTrackedMapPropertySource(ConfigImport.SCHEME + folder, values, true);
  }

  /** A single line from a file or a pipe has line ends around it. Longer texts stay as they are. */
  private static String withoutBlankLines(String text) {
    List<String> filled = text.lines().filter(line -> !line.isBlank()).toList();
    return switch (filled.size()) {
      case 0 -> text.lines().findFirst().orElse("");
      case 1 -> filled.getFirst();
      default -> text;
    };
  }

  private static List<PropertySource<?>> parse(KeyValue entry, String text) {
    String name = ConfigImport.SCHEME + entry.keyText();
    try {
      return name.endsWith(".properties")
          ? new PropertiesPropertySourceLoader().load(name, resource(name, escaped(text)))
          : new YamlPropertySourceLoader().load(name, resource(name, text));
    } catch (MarkedYAMLException e) {
      // The name of an alias or a tag may be a password that lacks its quotes.
      String problem = String.valueOf(e.getProblem()).replaceFirst("(?s)(alias|tag)\\b.*", "$1");
      throw malformed(
          entry,
          e.getProblemMark() == null
              ? problem
              : "line " + (e.getProblemMark().getLine() + 1) + ": " + problem);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      throw malformed(
          entry,
          name.endsWith(".properties")
              ? "a backslash and u are not followed by four hexadecimal digits"
              : "it has a control character, a value of the wrong type, or too many levels");
    }
  }

  /** Escapes what is beyond ASCII, because Boot reads properties files as ISO 8859-1. */
  private static String escaped(String text) {
    return BEYOND_ASCII
        .matcher(text)
        .replaceAll(
            found ->
                found.group(1) == null
                    ? "$0"
                    : String.join(
                        "", found.group(1).chars().mapToObj("\\\\u%04x"::formatted).toList()));
  }

  private static Resource resource(String name, String text) {
    return new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)) {
      @Override
      public String getDescription() {
        return name;
      }
    };
  }

  /** Decodes a value with the reader that Boot uses for YAML files. */
  private static String text(KeyValue entry) {
    try {
      String text =
          FileCopyUtils.copyToString(
              new UnicodeReader(new ByteArrayInputStream(entry.value().toByteArray())));
      if (text.indexOf(0) >= 0) {
        throw malformed(entry, "it has zero bytes, so it is not text in UTF-8");
      }
      return text;
    } catch (IOException e) {
      if (entry.keyText().endsWith(".properties")) {
        // The encoding in which Boot reads such files.
        return new String(entry.value().toByteArray(), StandardCharsets.ISO_8859_1);
      }
      throw malformed(entry, "it is not text in UTF-8");
    }
  }

  private static SetupException malformed(KeyValue entry, String reason) {
    return new SetupException(
        "The key " + entry.key() + " cannot be read as configuration: " + reason + ".",
        "Correct its value. To start without it, set metastore.config.enabled=false.");
  }
}
