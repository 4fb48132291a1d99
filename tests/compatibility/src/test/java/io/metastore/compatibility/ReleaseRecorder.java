package io.metastore.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Program that records the jars of its class path as a release. */
public final class ReleaseRecorder {
  private ReleaseRecorder() {}

  /** Takes the root of the release's source tree, and the folder to write. */
  public static void main(String[] arguments) throws Exception {
    Path root = Path.of(arguments[0]);
    Release release = new Release(Path.of(arguments[1]));
    if (Files.exists(release.offers())) {
      throw new IllegalArgumentException("release " + release + " is recorded already");
    }
    ApiStubs.writeAll(release.api());
    Files.write(release.folder().resolve(TypeShapes.FILE), TypeShapes.lines(root));
    zipExamples(root.resolve("examples"), release.examples());
    Files.write(release.offers(), offers(root));
  }

  /** Returns what this build offers besides its Java API, one item a line. */
  static SortedSet<String> offers(Path root) throws Exception {
    SortedSet<String> offers = new TreeSet<>();
    ArtifactOffers.addTo(offers, root);
    CommandOffers.addTo(offers);
    Path folder = Files.createTempDirectory("metastore-offers-");
    try {
      ServerOffers.addTo(offers, folder);
    } finally {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    return offers;
  }

  private static void zipExamples(Path examples, Path archive) throws IOException {
    SortedMap<String, byte[]> sources = new TreeMap<>();
    try (Stream<Path> files = Files.walk(examples)) {
      for (Path file : files.toList()) {
        String name = examples.relativize(file).toString();
        if (name.matches("[^/]+/src/.*\\.java")) {
          sources.put(name, Files.readAllBytes(file));
        }
      }
    }
    ApiStubs.zip(sources, archive);
  }
}
