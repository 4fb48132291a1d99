package recipes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingCluster;

/** Server of ZooKeeper, with a client of Curator that uses only this server. */
record ZooKeeperMember(CuratorFramework client) implements Member {
  static List<Member> start(Path folder, int port) throws Exception {
    System.setProperty("zookeeper.admin.enableServer", "false");
    List<InstanceSpec> servers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      var data = Files.createDirectories(folder.resolve("m" + i)).toFile();
      Map<String, Object> settings = Map.of("clientPortAddress", "127.0.0.1");
      int own = port + 3 * i;
      servers.add(
          new InstanceSpec(
              data, own, own + 1, own + 2, false, i + 1, -1, -1, settings, "127.0.0.1"));
    }
    new TestingCluster(servers).start();
    List<Member> members = new ArrayList<>();
    for (InstanceSpec server : servers) {
      CuratorFramework client =
          CuratorFrameworkFactory.builder()
              .connectString("127.0.0.1:" + server.getPort())
              .ensembleTracker(false)
              .retryPolicy(new RetryForever(100))
              .build();
      client.start();
      client.blockUntilConnected();
      members.add(new ZooKeeperMember(client));
    }
    return members;
  }

  @Override
  public Call put(String key, byte[] value) throws Exception {
    client.create().orSetData().forPath(key, value);
    return () -> client.setData().forPath(key, value);
  }

  @Override
  public Call lock(String name, Runnable action) {
    InterProcessMutex lock = new InterProcessMutex(client, name);
    return () -> {
      lock.acquire();
      action.run();
      lock.release();
    };
  }

  @Override
  public Call increment(String name) {
    return counter(name)::increment;
  }

  @Override
  public long count(String name) throws Exception {
    // A write, because a read may be stale.
    return counter(name).add(0L).postValue();
  }

  private DistributedAtomicLong counter(String name) {
    return new DistributedAtomicLong(client, name, new RetryForever(1));
  }

  @Override
  public Call offer(String queue, byte[] value) throws Exception {
    DistributedQueue<byte[]> items = start(queue, null);
    return () -> items.put(value);
  }

  @Override
  public AutoCloseable worker(String queue, Call task) throws Exception {
    return start(
        queue,
        new QueueConsumer<>() {
          @Override
          public void consumeMessage(byte[] item) throws Exception {
            task.run();
          }

          @Override
          public void stateChanged(CuratorFramework changed, ConnectionState state) {}
        });
  }

  /** With a path for locks, an item stays until its consumer has returned. */
  private DistributedQueue<byte[]> start(String name, QueueConsumer<byte[]> consumer)
      throws Exception {
    QueueSerializer<byte[]> unchanged =
        new QueueSerializer<>() {
          @Override
          public byte[] serialize(byte[] item) {
            return item;
          }

          @Override
          public byte[] deserialize(byte[] bytes) {
            return bytes;
          }
        };
    DistributedQueue<byte[]> queue =
        QueueBuilder.builder(client, consumer, unchanged, name)
            .lockPath(name + "-locks")
            .putInBackground(false)
            .buildQueue();
    queue.start();
    return queue;
  }
}
