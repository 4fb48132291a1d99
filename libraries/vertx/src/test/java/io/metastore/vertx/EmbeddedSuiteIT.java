package io.metastore.vertx;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Vert.x's suite on an embedded cluster of three members. */
@Tag("examples")
final class EmbeddedSuiteIT extends VertxSuite {
  /** An election would fail the calls in flight, so a slow machine must not cause one. */
  private static final Duration ELECTION = Duration.ofSeconds(3);

  private static final List<Metastore> MEMBERS = new ArrayList<>();

  @BeforeAll
  static void openMembers(@TempDir(factory = MemoryFolder.class) Path folder) {
    Map<String, URI> peers = new HashMap<>();
    for (String name : List.of("a", "b", "c")) {
      peers.put(name, URI.create("http://127.0.0.1:" + FreePorts.next()));
    }
    for (String name : peers.keySet()) {
      EmbeddedSetup member =
          Metastore.inMemory()
              .asMember(name, peers, "suite")
              .withElections(Duration.ofMillis(100), ELECTION);
      MEMBERS.add(member.withStorage("rocksdb").withDirectory(folder.resolve(name)).open());
    }
  }

  @AfterAll
  static void closeMembers() {
    MEMBERS.forEach(Metastore::close);
  }

  @Override
  List<Metastore> stores() {
    return MEMBERS;
  }
}
