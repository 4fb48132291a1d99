package io.metastore.raft;

import io.metastore.core.consensus.NodeMetrics;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Data that a release has written with one engine. {@code write.sh} in {@link #FOLDER} describes
 * it.
 *
 * @param name name of the file without {@code .zip}
 */
record Fixture(String name, String engine) {
  static final Path FOLDER = Path.of("src/test/fixtures");
  private static final String OF_RELEASE = "release-";

  /** Returns the fixtures of all cluster versions, each with both engines. */
  static List<Fixture> all() throws IOException {
    List<Fixture> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(FOLDER)) {
      for (String file : files.map(path -> path.getFileName().toString()).sorted().toList()) {
        if (file.startsWith("format-")) {
          String name = file.substring(0, file.length() - ".zip".length());
          all.add(new Fixture(name, "memory"));
          all.add(new Fixture(name, "rocksdb"));
        }
      }
    }
    return all;
  }

  /** Returns the releases that have a fixture {@code release-…}. */
  static List<String> releases() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files
          .map(path -> path.getFileName().toString())
          .filter(file -> file.startsWith(OF_RELEASE))
          .map(file -> file.substring(OF_RELEASE.length(), file.length() - ".zip".length()))
          .sorted()
          .toList();
    }
  }

  static Fixture ofRelease(String release, String engine) {
    return new Fixture(OF_RELEASE + release, engine);
  }

  /** Returns the cluster version of the data. */
  int version() {
    return Integer.parseInt(name.substring("format-".length()));
  }

  /** Returns the loopback address in the URLs of the members. */
  String host() {
    if (name.startsWith(OF_RELEASE) || name.startsWith("cluster-")) {
      return "127." + name.substring(name.indexOf('-') + 1);
    }
    return "127.28." + version() + (engine.equals("memory") ? ".1" : ".2");
  }

  /** Unpacks a folder below that of the engine. Returns the target. */
  Path unpack(String folder, Path target) throws IOException {
    return unpackFromRoot(engine + "/" + folder, target);
  }

  /** Unpacks any folder. Returns the target, which is missing if the fixture lacks the folder. */
  Path unpackFromRoot(String folder, Path target) throws IOException {
    try (ZipFile zip = new ZipFile(FOLDER.resolve(name + ".zip").toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (entry.getName().startsWith(folder + "/")) {
          Path path = target.resolve(entry.getName().substring(folder.length() + 1));
          Files.createDirectories(entry.isDirectory() ? path : path.getParent());
          if (!entry.isDirectory()) {
            try (InputStream content = zip.getInputStream(entry)) {
              // The JDK shows a link as a file with its target. Only a wal-dir makes one.
              if (path.endsWith("log")) {
                String linked = new String(content.readAllBytes(), StandardCharsets.UTF_8);
                Files.createSymbolicLink(path, Path.of(linked));
              } else {
                Files.copy(content, path);
              }
            }
          }
        }
      }
    }
    return target;
  }

  /** Returns the options of a member that no other one must reach. */
  NodeOptions alone(int number, Path directory) {
    return options(
        number,
        directory,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()));
  }

  /** Returns the options of a member that listens at the peer URL in the data. */
  NodeOptions inCluster(int number, Path directory) {
    return options(number, directory, new InetSocketAddress(host(), 28100 + number));
  }

  private NodeOptions options(int number, Path directory, InetSocketAddress listen) {
    List<URI> peer = List.of(URI.create("http://" + host() + ":" + (28100 + number)));
    List<URI> client = List.of(URI.create("http://" + host() + ":" + (28110 + number)));
    return new NodeOptions(
        MemberOptions.of("n" + number, directory, listen, peer, client),
        new EngineOptions(Nodes.provider(engine), Map.of()),
        ClusterOptions.ofNew(Map.of("n" + number, peer), "unused"),
        OptionVariants.elections(TestCluster.HEARTBEAT, TestCluster.ELECTION),
        OptionVariants.comparing(
            OptionVariants.NO_MAINTENANCE, DivergenceOptions.DEFAULT, Duration.ofMillis(100)),
        "3.6.0",
        NodeMetrics.NONE);
  }
}
