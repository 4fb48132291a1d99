package io.metastore.app;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** Distribution of the previous release, which {@code .ci/previous-release} builds. */
public final class Releases {
  /** Name of the newest release. */
  public static final String PREVIOUS = "0.9.0";

  private Releases() {}

  /** Returns the folder of a release. Skips the test if the release is not built. */
  public static Path require(String name) {
    Path folder = Programs.CHECKOUT.resolve("target/releases").resolve(name);
    assumeTrue(
        Files.isExecutable(folder.resolve("bin/metastore")),
        folder + " is missing; .ci/previous-release builds it if the repository has its history");
    return folder;
  }
}
