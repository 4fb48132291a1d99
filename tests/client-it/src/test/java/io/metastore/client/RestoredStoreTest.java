package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Election;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.Keys;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchListener;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Test of everything that follows a store, when a store with another history takes its address. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class RestoredStoreTest {
  /** Longer than the test, so that neither a renewal nor a probe reveals the change. */
  private static final Duration LONG = Duration.ofHours(1);

  private final InetSocketAddress address = local(FreePorts.next());
  private final URI peer = URI.create("http://127.0.0.1:" + FreePorts.next());

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Opens a store whose keys have the same revisions each time. The token decides its id. */
  private Metastore open(String token, String value, int furtherWrites) {
    Metastore server =
        Patient.inMemory().asMember("a", Map.of("a", peer), token).servingClients(address).open();
    server.put("/c/a", value);
    ForeignContender.join(server, "/leader", 1, value);
    for (int i = 0; i < furtherWrites; i++) {
      server.put("/other", "");
    }
    return server;
  }

  @ParameterizedTest
  @CsvSource({"other, 20, true", "same, 0, true", "same, 20, false"})
  void followersReadAgain(String token, int furtherWrites, boolean watchEnds) throws Exception {
    Metastore server = open("same", "lost", 5);
    CompletableFuture<String> told = new CompletableFuture<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void changed(WatchEvent event) {}

          @Override
          public void reconnected() {
            told.complete("reconnected");
          }

          @Override
          public void ended(WatchOutcome outcome) {
            told.complete("ended");
          }
        };
    try (Link link = Link.open(local(0), address);
        Metastore store = Patient.to("http://127.0.0.1:" + link.address().getPort()).connect();
        Lock.Held lock = store.lock("/lock").withTtl(LONG).acquire();
        InstanceRegistry.Registration me = store.registry("/all").withTtl(LONG).register("me", "");
        PrefixCache cache = store.cache(Keys.prefix("/c/"), LONG);
        Election.Leaders leaders = store.election("/leader").observe();
        Watch watch = store.watch(WatchOptions.of(Keys.prefix("/c/")).from(1));
        ListeningWatch listening = store.watch(WatchOptions.of(Keys.all()).from(1), listener)) {
      Await.until("the listener has the history", () -> listening.revision() >= lock.revision());
      RecordedChanges changes = RecordedChanges.of(cache, "/c/");
      assertEquals("listed a=lost", changes.nextChange());
      assertEquals("lost", leaders.next().valueText());
      assertEquals("/c/a", watch.next().key().utf8());

      link.setFault(new LinkFault.Cut());
      server.close();
      server = open(token, "saved", furtherWrites);
      link.setFault(new LinkFault.None());

      assertEquals("listed a(lost)=saved", changes.nextChange());
      assertEquals("saved", leaders.next().valueText());
      assertTrue(lock.awaitLost(LONG));
      Await.until("a new registration", () -> store.get(me.key()).isPresent());
      assertEquals(watchEnds ? "ended" : "reconnected", told.get());
      if (watchEnds) {
        assertFalse(watch.hasNext());
        assertInstanceOf(WatchOutcome.Compacted.class, watch.outcome().orElseThrow());
      }
      store.put("/c/a", "new");
      assertEquals("a(saved)=new", changes.nextChange());
    } finally {
      server.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void watchGoesOnInARestoredClusterUnlessItHasSeenALostWrite(
      boolean losesWrite, boolean keepsRevision, @TempDir Path temp) throws Exception {
    Path backup = temp.resolve("backup");
    Metastore server = open("old", "saved", 0);
    try (Link link = Link.open(local(0), address);
        Metastore store = Patient.to("http://127.0.0.1:" + link.address().getPort()).connect();
        Watch watch = store.watch(WatchOptions.of(Keys.prefix("/c/")).from(1))) {
      long last = server.put("/c/a", "last").revision();
      server.admin().saveSnapshot(backup);
      long seen = losesWrite ? server.put("/c/a", "lost").revision() : last;
      Await.until("the watch is current", () -> watch.next().revision() == seen);

      link.setFault(new LinkFault.Cut());
      server.close();
      EmbeddedSetup restored = Metastore.embedded(temp.resolve("data")).withStorage("memory");
      if (keepsRevision) {
        restored.restoreSnapshot(backup, 0);
      } else {
        restored.restoreSnapshot(backup);
      }
      server = restored.servingClients(address).open();
      long next = server.put("/c/a", "new").revision();
      link.setFault(new LinkFault.None());

      assertEquals(!losesWrite, watch.hasNext());
      if (!losesWrite) {
        assertEquals(next, watch.next().revision());
      }
    } finally {
      server.close();
    }
  }

  @Test
  void cacheGetsTheChangesBetweenItsOwnRevisionAndThatOfItsWatch() throws Exception {
    Metastore server = open("same", "old", 5);
    try (Link link = Link.open(local(0), address);
        Metastore store = Patient.to("http://127.0.0.1:" + link.address().getPort()).connect()) {
      ScriptedStore script = new ScriptedStore(store);
      CompletableFuture<Watch> watch = new CompletableFuture<>();
      script.next(
          "watch",
          call -> {
            watch.complete((Watch) call.call());
            return watch.join();
          });
      try (PrefixCache cache = script.store().cache(Keys.prefix("/c/"), LONG)) {
        RecordedChanges changes = RecordedChanges.of(cache, "/c/");
        assertEquals("listed a=old", changes.nextChange());
        long quiet = server.put("/other", "").revision();
        Await.until(
            "the watch is ahead of the cache",
            () -> {
              watch.join().requestProgress();
              return watch.join().revision() == quiet;
            });

        link.setFault(new LinkFault.Cut());
        server.close();
        server = open("same", "old", 5);
        assertEquals(quiet, server.put("/c/a", "new").revision());
        server.put("/c/b", "new");
        link.setFault(new LinkFault.None());

        assertEquals("a(old)=new", changes.nextChange());
        assertEquals("b=new", changes.nextChange());
      }
    } finally {
      server.close();
    }
  }
}
