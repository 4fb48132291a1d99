package io.metastore.app.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Data directory of a member without {@code --data-dir}. Stateless. */
final class DefaultDirectory {
  private static final Pattern DECIMAL =
      Pattern.compile("-?\\d++(\\.\\d*+([eE][-+]?\\d++)?|[eE][-+]?\\d++)");

  private DefaultDirectory() {}

  /**
   * Returns the directory that is named after the member. Earlier releases read {@code name: 1.10}
   * in a file as the number 1.1. Such a member keeps its directory.
   *
   * @param folder working directory
   */
  static Path of(Value name, Path folder, Dialect dialect) {
    Path own = folder.resolve(name.text() + dialect.suffix());
    if (name.isOfFile("name") && DECIMAL.matcher(name.text()).matches() && Files.notExists(own)) {
      Path former = folder.resolve(Double.parseDouble(name.text()) + dialect.suffix());
      return Files.isDirectory(former) ? former : own;
    }
    return own;
  }
}
