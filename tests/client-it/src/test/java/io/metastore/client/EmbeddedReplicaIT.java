package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bootstrap;
import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.UnavailableException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica in this JVM, as a program's local copy of the store. */
@Timeout(300)
final class EmbeddedReplicaIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final URI voterUrl = URI.create("http://127.0.0.1:" + FreePorts.next());
  private final URI replicaUrl = URI.create("http://127.0.0.1:" + FreePorts.next());
  @TempDir private Path folder;

  private Metastore open(EmbeddedSetup member) {
    return member
        .withStorage("rocksdb")
        .withDirectory(folder.resolve(member.options().name()))
        .withRequestTimeout(PATIENCE)
        .open();
  }

  private Metastore voter() {
    return open(Metastore.inMemory().asMember("v", Map.of("v", voterUrl), "test"));
  }

  private Metastore replica() {
    return open(
        Metastore.inMemory()
            .asMember("r", Map.of("r", replicaUrl), "test")
            .withBootstrap(Bootstrap.Join.asReplica(List.of(voterUrl))));
  }

  private static String local(Metastore store, String key) {
    return store.range(Range.of(key).serializable()).entries().getFirst().valueText();
  }

  @Test
  void aReplicaServesAProgramAndOpensWithoutItsVoter() throws InterruptedException {
    try (Metastore voter = voter()) {
      try (Metastore replica = replica()) {
        long revision = replica.put("key", "1").revision();
        assertEquals("1", local(replica, "key"));
        try (Watch watch = replica.watch(WatchOptions.of(Keys.prefix("key")).from(revision + 1))) {
          long next = voter.put("key", "2").revision();
          assertEquals(next, watch.poll(PATIENCE).orElseThrow().revision());
        }
        try (Lock.Held lock = replica.lock("lock").withTtl(PATIENCE).acquire()) {
          assertTrue(lock.isHeld());
          assertEquals(1, voter.range(Range.of(Keys.prefix("lock/"))).count());
        }
      }
      assertEquals(0, voter.range(Range.of(Keys.prefix("lock/"))).count());
      assertEquals(1, voter.admin().members().stream().filter(ClusterMember::replica).count());
    }

    try (Metastore replica = replica()) {
      assertEquals("2", local(replica, "key"));
      Metastore hasty = replica.withTimeout(Duration.ofMillis(100));
      assertThrows(UnavailableException.class, () -> hasty.get("key"));
      try (Metastore voter = voter()) {
        Await.answer("a put", () -> voter.put("key", "3"));
        assertEquals(
            "3", Await.answer("a get", () -> replica.get("key")).orElseThrow().valueText());
      }
      assertEquals("3", local(replica, "key"));
    }
  }

  @Test
  void aReplicaCannotAskForAVote() {
    List<URI> voters = List.of(voterUrl);
    assertThrows(IllegalArgumentException.class, () -> new Bootstrap.Join(voters, true, true));
  }
}
