package io.metastore.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A local repository for Maven: that of this machine by links, and the artifacts of this build over
 * it. So nothing is fetched twice, and nothing of a build that was never released is left behind
 * for other projects to find.
 */
final class LayeredRepository {
  private static final Path ROOT = Path.of("../..");
  private static final String VERSION = System.getProperty("metastore.version", "");
  private static final String JAR = "-" + VERSION + ".jar";

  private LayeredRepository() {}

  /**
   * Makes a repository in a folder that is not there yet. With {@code -Dmetastore.installed=true}
   * it is the build's own repository, into which {@code .ci/run} has installed the artifacts.
   */
  static void create(Path folder) throws IOException {
    Path below = Path.of(System.getProperty("metastore.repository", ""));
    if (Boolean.getBoolean("metastore.installed")) {
      Files.createDirectories(folder.getParent());
      Files.createSymbolicLink(folder, below);
      return;
    }
    link(below, folder, "io");
    link(below.resolve("io"), folder.resolve("io"), "metastore");
    Path artifacts = Files.createDirectory(folder.resolve("io/metastore"));
    Files.copy(ROOT.resolve("pom.xml"), file(artifacts, "metastore", ".pom"));
    Files.copy(ROOT.resolve("libraries/bom/pom.xml"), file(artifacts, "metastore-bom", ".pom"));
    for (Path modules :
        List.of(
            ROOT,
            ROOT.resolve("internal"),
            ROOT.resolve("libraries"),
            ROOT.resolve("third-party"))) {
      try (Stream<Path> targets =
          Files.list(modules).map(module -> module.resolve("target")).filter(Files::exists)) {
        for (Path target : targets.toList()) {
          install(artifacts, target);
        }
      }
    }
  }

  private static void link(Path below, Path folder, String except) throws IOException {
    Files.createDirectories(folder);
    try (Stream<Path> entries = Files.list(below)) {
      for (Path entry : entries.toList()) {
        if (!entry.endsWith(except)) {
          Files.createSymbolicLink(folder.resolve(entry.getFileName()), entry);
        }
      }
    }
  }

  private static void install(Path artifacts, Path target) throws IOException {
    try (Stream<Path> files = Files.list(target)) {
      for (Path jar : files.filter(file -> file.toString().endsWith(JAR)).toList()) {
        String name = jar.getFileName().toString().replace(JAR, "");
        Files.copy(target.resolveSibling("pom.xml"), file(artifacts, name, ".pom"));
        // Maven ignores a jar that is a symbolic link to another folder.
        Files.copy(jar, file(artifacts, name, ".jar"));
      }
    }
  }

  /** The place of an artifact's file, in a folder that is there. */
  private static Path file(Path artifacts, String name, String suffix) throws IOException {
    Path folder = Files.createDirectories(artifacts.resolve(name).resolve(VERSION));
    return folder.resolve(name + "-" + VERSION + suffix);
  }
}
