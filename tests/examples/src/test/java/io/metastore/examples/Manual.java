package io.metastore.examples;

import java.nio.file.Path;

/**
 * The guides and examples under test. They are those of this checkout, or those of the release that
 * {@code -Dmetastore.manual.release} names. {@code .ci/previous-release} builds that release.
 */
final class Manual {
  private static final String RELEASE = System.getProperty("metastore.manual.release", "");

  private Manual() {}

  /** Returns a file or a folder by its path below the root of the sources. */
  static Path file(String path) {
    return Path.of("../..", RELEASE.isEmpty() ? "" : "target/releases/" + RELEASE, path);
  }

  /** Gives the text of an example's pom the version of this build, as a user who upgrades does. */
  static String upgrade(String pom) {
    String version = System.getProperty("metastore.version", "");
    return RELEASE.isEmpty() ? pom : pom.replace(">" + RELEASE + "<", ">" + version + "<");
  }
}
