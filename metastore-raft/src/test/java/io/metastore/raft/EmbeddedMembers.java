package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bootstrap;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.file.FileTrees;
import io.metastore.raft.embedded.NodeProvider;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Embedded members by their names, each with a directory and a peer URL. Thread-safe. */
final class EmbeddedMembers implements AutoCloseable {
  static final String TOKEN = "test";

  private final Path folder;
  private final String scheme;
  private final Map<String, URI> urls = new ConcurrentHashMap<>();
  private final Map<String, Metastore> stores = new ConcurrentHashMap<>();

  EmbeddedMembers(Path folder, String scheme) {
    this.folder = folder;
    this.scheme = scheme;
  }

  URI url(String name) {
    return urls.computeIfAbsent(name, _ -> URI.create(scheme + "://127.0.0.1:" + FreePorts.next()));
  }

  EmbeddedSetup founder(String name, String... listed) {
    return Metastore.inMemory()
        .asMember(
            name, Arrays.stream(listed).collect(Collectors.toMap(each -> each, this::url)), TOKEN);
  }

  /** Returns a member that founds or joins the cluster of a, b and c. */
  EmbeddedSetup ofThree(String name) {
    return founder(name, "a", "b", "c").withBootstrap(new Bootstrap.FoundOrJoin());
  }

  EmbeddedSetup joiner(String name, URI member) {
    return Metastore.inMemory().asMember(name, url(name), TOKEN).joining(member);
  }

  EmbeddedSetup options(EmbeddedSetup member) {
    return member
        .withElections(TestCluster.HEARTBEAT, TestCluster.ELECTION)
        .withDirectory(folder.resolve(member.options().name()))
        .withRequestTimeout(Nodes.TIMEOUT);
  }

  Metastore open(EmbeddedSetup member) {
    Metastore store = new NodeProvider().open(options(member));
    stores.put(member.options().name(), store);
    return store;
  }

  void assertRefused(String reason, EmbeddedSetup member) {
    assertOpenRefused(reason, options(member));
  }

  static void assertOpenRefused(String reason, EmbeddedSetup setup) {
    RefusedException refusal =
        assertThrows(RefusedException.class, () -> new NodeProvider().open(setup).close());
    assertTrue(refusal.toString().contains(reason), refusal::toString);
  }

  void stop(String... names) {
    // In parallel, because the last ones have no quorum and wait for their running calls.
    Arrays.stream(names).map(stores::remove).parallel().forEach(Metastore::close);
  }

  void empty(String name) throws IOException {
    FileTrees.delete(folder.resolve(name));
  }

  /** Waits for a condition whose calls may fail during an election or a second start. */
  static void until(String what, BooleanSupplier condition) throws InterruptedException {
    TestCluster.until(
        what,
        () -> {
          try {
            return condition.getAsBoolean();
          } catch (UnavailableException e) {
            return false;
          }
        });
  }

  static void awaitVoters(Metastore store, int count) throws InterruptedException {
    until(
        count + " voters that have run",
        () ->
            store.admin().members().stream()
                    .filter(member -> !member.learner() && !member.name().isEmpty())
                    .count()
                == count);
  }

  static void write(Metastore store) throws InterruptedException {
    until("a write", () -> store.put("k", "v") != null);
  }

  static void awaitWritten(Metastore store) throws InterruptedException {
    until("the written key", () -> store.get("k").isPresent());
  }

  @Override
  public void close() {
    stop(stores.keySet().toArray(String[]::new));
  }
}
