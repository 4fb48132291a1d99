package io.metastore.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.metastore.app.differential.OurNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Server in this JVM with a jetcd client.
 *
 * @param node server
 * @param client client that is connected to it
 */
record JetcdServer(OurNode node, Client client) implements AutoCloseable {
  /** Longest time for a response, in seconds. */
  static final long DEADLINE_SECONDS = 300;

  /** Starts a server with its data in a folder that is named for the engine. */
  static JetcdServer start(Path folder, String engine) throws Exception {
    OurNode node = OurNode.startReady(folder.resolve(engine), engine, Map.of());
    return new JetcdServer(node, Client.builder().endpoints("http://" + node.endpoint()).build());
  }

  /** Waits for a response. */
  static <T> T await(CompletableFuture<T> future) throws Exception {
    return future.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns text as a byte sequence of jetcd. */
  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Override
  public void close() {
    client.close();
    node.close();
  }
}
