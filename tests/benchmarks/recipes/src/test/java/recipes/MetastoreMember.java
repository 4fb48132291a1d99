package recipes;

import io.metastore.api.Bytes;
import io.metastore.api.Codec;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.WorkQueue;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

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

  private WorkQueue<byte[]> queue(String name) {
    return store.queue(name, Codec.of(bytes -> bytes, bytes -> bytes));
  }

  @Override
  public Call offer(String queue, byte[] value) {
    WorkQueue<byte[]> items = queue(queue);
    return () -> items.offer(value);
  }

  @Override
  public AutoCloseable worker(String queue, Call task) {
    WorkQueue<byte[]> items = queue(queue);
    AtomicBoolean stopped = new AtomicBoolean();
    FutureTask<Void> work =
        new FutureTask<>(
            () -> {
              while (!stopped.get()) {
                try (WorkQueue.Item<byte[]> item = items.take()) {
                  task.run();
                  item.acknowledge();
                }
              }
              return null;
            });
    Thread.ofPlatform().start(work);
    return () -> {
      stopped.set(true);
      work.get();
    };
  }
}
