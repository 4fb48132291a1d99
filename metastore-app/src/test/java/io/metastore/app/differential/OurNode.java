package io.metastore.app.differential;

import io.metastore.app.config.ServerConfig;
import io.metastore.app.plugin.StorageEngines;
import io.metastore.app.server.Server;
import io.metastore.raft.Node;
import io.metastore.testkit.network.FreePorts;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Server with a real member in this JVM, on free ports. It starts much faster than a process, so a
 * test uses it unless the process is what the test checks.
 */
public final class OurNode implements AutoCloseable {
  private final Server server;

  private OurNode(Server server) {
    this.server = server;
  }

  /** Returns the data directory of a server in a folder. */
  static Path dataDirectory(Path folder) {
    return folder.resolve("ours");
  }

  /** Starts a server, and waits until it is ready. Like etcd, it has no limit for failed logins. */
  public static OurNode start(Path folder, String engine) throws Exception {
    return startReady(folder, engine, Map.of("max-failed-logins", "0"));
  }

  /**
   * Starts a server with settings by the names of their flags. They replace those of this class.
   */
  public static OurNode start(Path folder, String engine, Map<String, String> settings)
      throws Exception {
    ServerConfig config = config(folder, engine, settings);
    return start(
        config, engine, options -> Node.startWith(options, null, config.engine().backups()));
  }

  /** Starts a server whose member a test starts itself. */
  public static OurNode start(
      Path folder, String engine, Map<String, String> settings, Server.NodeStarter nodes)
      throws Exception {
    return start(config(folder, engine, settings), engine, nodes);
  }

  private static ServerConfig config(Path folder, String engine, Map<String, String> settings)
      throws Exception {
    Map<String, List<String>> all = new HashMap<>();
    all.put("data-dir", List.of(dataDirectory(folder).toString()));
    all.put("listen-client-urls", List.of("http://127.0.0.1:" + FreePorts.next()));
    all.put("listen-peer-urls", List.of("http://127.0.0.1:" + FreePorts.next()));
    all.put("storage", List.of(engine));
    all.put("request-timeout", List.of("60000"));
    // The lowest cost, for fast hashes.
    all.put("bcrypt-cost", List.of("4"));
    settings.forEach((name, value) -> all.put(name, List.of(value)));
    return ServerConfig.of(all, Map.of());
  }

  private static OurNode start(ServerConfig config, String engine, Server.NodeStarter nodes)
      throws Exception {
    return new OurNode(
        Server.start(config, StorageEngines.installed(config).named(engine, "storage"), nodes));
  }

  /**
   * Starts a server, and waits until its member has a leader and has done all work of its start.
   */
  public static OurNode startReady(Path folder, String engine, Map<String, String> settings)
      throws Exception {
    OurNode node = start(folder, engine, settings);
    try {
      node.server.node().ready().get(5, TimeUnit.MINUTES);
    } catch (ExecutionException | TimeoutException e) {
      node.close();
      throw new AssertionError("the member in " + folder + " is not ready", e);
    }
    return node;
  }

  /** Returns the first address for clients. */
  public InetSocketAddress address() {
    return server.addresses().getFirst();
  }

  /** Returns the host and port for clients. */
  public String endpoint() {
    return "127.0.0.1:" + port();
  }

  /** Returns the port for clients. */
  public int port() {
    return address().getPort();
  }

  @Override
  public void close() {
    server.close();
  }
}
