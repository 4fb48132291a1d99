package io.metastore.raft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.WatchOptions;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.Damage;
import io.metastore.raft.Nodes;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program whose embedded member replaces its damaged store. */
final class RepairedStoreIT {
  private static final int KEYS = 10;

  @TempDir private Path temp;
  private final Map<String, URI> founders = new TreeMap<>();

  private Metastore open(String name) {
    return new NodeProvider()
        .open(
            Metastore.embedded(temp.resolve(name))
                .withStorage("rocksdb")
                .asMember(name, founders, "test")
                .withRequestTimeout(Nodes.TIMEOUT));
  }

  @Test
  void listenersGetEachChangeOnceAlsoFromTheDamagedFile() throws Exception {
    Stream.of("a", "b", "c")
        .forEach(name -> founders.put(name, URI.create("http://127.0.0.1:" + FreePorts.next())));
    try (Metastore first = open("a");
        Metastore second = open("b")) {
      List<String> written = new ArrayList<>();
      try (Metastore own = open("c")) {
        // A new cluster takes writes before it has its version, and with that its blob files.
        Await.until(
            "the version", () -> own.admin().clusterVersion() >= ClusterVersion.V7.number());
        for (int n = 0; n < KEYS; n++) {
          byte[] value = new byte[100_000];
          new Random(n).nextBytes(value);
          written.add("bulk/" + n);
          own.put(Bytes.of(written.getLast()), Bytes.copyOf(value));
        }
        // The read waits until this member has applied the puts.
        assertTrue(own.get(written.getLast()).isPresent());
      }
      Path file =
          Stream.of(
                  temp.resolve("c/store")
                      .toFile()
                      .listFiles((folder, name) -> name.endsWith(".blob")))
              .max(Comparator.comparingLong(File::length))
              .orElseThrow()
              .toPath();
      byte[] content = Files.readAllBytes(file);
      Files.write(file, Damage.flipped(content, content.length * Byte.SIZE / 2));

      List<String> past = new CopyOnWriteArrayList<>();
      List<String> quiet = new CopyOnWriteArrayList<>();
      try (Metastore own = open("c");
          var ofQuiet = own.watch(Keys.one("job"), event -> quiet.add(event.key().utf8()));
          var ofPast =
              own.watch(
                  WatchOptions.of(Keys.prefix("bulk/")).from(1),
                  event -> past.add(event.key().utf8()))) {
        Await.until(
            "the repair", () -> Files.exists(temp.resolve("c").resolve(StoreFolders.REPLACED)));
        first.put("job", "1");
        second.put("job", "2");
        Await.until(
            "the events",
            () ->
                (quiet.size() >= 2 && past.size() >= KEYS)
                    || ofQuiet.outcome().or(ofPast::outcome).isPresent());
        assertEquals(List.of("job", "job"), quiet);
        assertEquals(written, past);
      }
    }
  }
}
