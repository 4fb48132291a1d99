package io.metastore.spring.config;

import io.metastore.spring.store.SetupException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;

/**
 * One location {@code metastore:…} of {@code spring.config.import}. Immutable.
 *
 * @param path the key of a document, or a folder, which ends with a slash
 * @param required false if the location begins with {@code optional:}
 */
record ConfigImport(String path, boolean required) {
  static final String SCHEME = "metastore:";
  static final String SHARED_NAME = "application";

  private static final String DEFAULT_FOLDER = "/config/";

  /** Endings of documents. A later one overrides an earlier one, as among Boot's files. */
  private static final List<String> ENDINGS = List.of(".yaml", ".yml", ".properties");

  /**
   * Parses a path.
   *
   * @throws SetupException if it is neither a folder nor a document
   */
  static ConfigImport of(String path, boolean required) {
    if (path.startsWith("//") || path.contains("://") || path.contains("@")) {
      throw new SetupException(
          "spring.config.import: a location metastore: names keys, not a server.",
          "Write metastore: or metastore:/folder/, and set metastore.remote.endpoints.");
    }
    if (!path.isEmpty() && !path.endsWith("/") && ending(path) == null) {
      throw new SetupException(
          "spring.config.import: " + SCHEME + path + " is neither a folder nor a document.",
          "End it with a slash, or with one of " + ENDINGS + ".");
    }
    return new ConfigImport(path.isEmpty() ? DEFAULT_FOLDER : path, required);
  }

  private static @Nullable String ending(String path) {
    return ENDINGS.stream().filter(path::endsWith).findFirst().orElse(null);
  }

  boolean isFolder() {
    return path.endsWith("/");
  }

  /** The default folder cannot be mistyped, and it is empty in each new store. */
  boolean mustExist() {
    return required && !path.equals(DEFAULT_FOLDER);
  }

  /** Returns the common prefix of all keys of this import. */
  String prefix() {
    return isFolder() ? path : path.substring(0, path.lastIndexOf('.'));
  }

  /**
   * Returns the keys of documents, and the folders of single properties, which end with a slash. A
   * later one overrides an earlier one.
   *
   * @param names the shared name and that of the application
   * @param suffix empty, or a hyphen and a profile
   */
  List<String> keys(List<String> names, String suffix) {
    if (!isFolder()) {
      return List.of(prefix() + suffix + ending(path));
    }
    List<String> keys = new ArrayList<>();
    for (String name : names) {
      ENDINGS.forEach(ending -> keys.add(path + name + suffix + ending));
      keys.add(path + name + suffix + "/");
    }
    return keys;
  }

  /** Returns the location as a value of {@code spring.config.import}. */
  String location() {
    return (required ? "" : ConfigDataLocation.OPTIONAL_PREFIX) + this;
  }

  @Override
  public String toString() {
    return SCHEME + path;
  }
}
