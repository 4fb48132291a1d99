package recipes;

import io.metastore.api.Bytes;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Embedded member of MetaStore, on RocksDB. */
record MetastoreMember(Metastore store) implements Member {
  static List<Member> start(Path folder, int port) {
    Map<String, URI> peers = new TreeMap<>();
    for (int i = 0; i < 3; i++) {
      peers.put("m" + i, URI.create("http://127.0.0.1:" + (port + i)));
    }
    List<Member> members = new ArrayList<>();
    for (String name : peers.keySet()) {
      EmbeddedSetup options =
          Metastore.embedded(folder.resolve(name))
              .withStorage("rocksdb")
              .withRequestTimeout(Duration.ofMinutes(1))
              .asMember(name, peers, "benchmark");
      members.add(new MetastoreMember(options.open()));
    }
    return members;
  }

  @Override
  public Call put(String key, byte[] value) {
    return () -> store.put(Bytes.of(key), Bytes.copyOf(value));
  }

  @Override
  @SuppressWarnings("try") // The action does not need the hold.
  public Call lock(String name, Runnable action) {
    return () -> {
      try (var _ = store.lock(name).acquire()) {
        action.run();
      }
    };
  }

  @Override
  public Call increment(String name) {
    return () -> store.counter(name).increment();
  }

  @Override
  public long count(String name) {
    return store.counter(name).get();
  }
}
