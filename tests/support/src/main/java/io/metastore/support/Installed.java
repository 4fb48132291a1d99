package io.metastore.support;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Check for programs that a test needs. If one is missing, the test is skipped. With the
 * environment variable {@code CI}, the test fails instead, unless {@value #WITHOUT} is set.
 */
public final class Installed {
  /** Environment variable that allows builds with {@code CI} to skip tests that need etcd. */
  public static final String WITHOUT = "METASTORE_TESTS_WITHOUT_ETCD";

  private Installed() {}

  /**
   * Skips or fails the test if a program is missing.
   *
   * @param name name of its package in Debian
   */
  public static void require(Path program, String name) {
    if (Files.isExecutable(program)) {
      return;
    }
    String missing = program + " is missing (Debian: apt install " + name + ")";
    if (System.getenv("CI") != null && System.getenv(WITHOUT) == null) {
      fail(missing + "; " + WITHOUT + "=1 allows to skip what needs it");
    }
    abort(missing);
  }
}
