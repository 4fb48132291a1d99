package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.KeyPermission;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the watches of one stream do not disturb each other. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SharedStreamTest {
  @Test
  void watchesAreIndependentOnOurServer() {
    try (Metastore server = Patient.openServer()) {
      check(server.endpoints().getFirst().toString(), 10_000);
    }
  }

  @Test
  void watchesAreIndependentOnEtcd(@TempDir Path directory) throws IOException {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    try (Etcd etcd = Etcd.start(directory)) {
      check(etcd.endpoint(), 300);
    }
  }

  private static void check(String url, int watches) {
    try (Metastore store = Patient.to(url).connect()) {
      slowWatchHoldsUpNoOtherAndMissesNothing(store);
      watchOfTheFutureHoldsUpNoProgress(store);
      eachWatchGetsItsEvent(store, watches);
      refusedWatchEndsNoOther(store, url);
    }
  }

  private static void slowWatchHoldsUpNoOtherAndMissesNothing(Metastore store) {
    try (Watch slow = store.watch(Keys.one("large"));
        Watch fast = store.watch(Keys.one("large"))) {
      long first = slow.revision() + 1;
      int writes = 8;
      for (int i = 0; i < writes; i++) {
        assertEquals(store.put("large", "v".repeat(1 << 20)).revision(), fast.next().revision());
      }
      for (int i = 0; i < writes; i++) {
        assertEquals(first + i, slow.next().revision());
      }
      assertEquals(store.put("large", "").revision(), slow.next().revision());
    }
  }

  private static void watchOfTheFutureHoldsUpNoProgress(Metastore store) {
    try (Watch quiet = store.watch(Keys.one("quiet"))) {
      long now = store.put("k", "").revision();
      try (Watch future = store.watch(WatchOptions.of(Keys.one("k")).from(now + 2))) {
        Await.until(
            "the progress",
            () -> {
              quiet.requestProgress();
              return quiet.revision() == now;
            });
        store.put("k", "too early");
        assertEquals(store.put("k", "").revision(), future.next().revision());
      }
    }
  }

  private static void eachWatchGetsItsEvent(Metastore store, int count) {
    WatchOptions options = WatchOptions.of(Keys.one("many")).from(store.put("k", "").revision());
    List<Watch> watches = Stream.generate(() -> store.watch(options)).limit(count).toList();
    long revision = store.put("many", "").revision();
    watches.forEach(watch -> assertEquals(revision, watch.next().revision()));
    watches.forEach(Watch::close);
  }

  private static void refusedWatchEndsNoOther(Metastore store, String url) {
    AccessControl access = store.admin().access();
    for (String name : List.of("root", "guest")) {
      access.addUser(name, "pw");
      access.addRole(name);
      access.grantRole(name, name);
    }
    access.grantPermission("guest", KeyPermission.readWrite(Keys.one("k")));
    access.enable();
    try (Metastore guest = Patient.to(url).asUser("guest", "pw").connect();
        Watch before = guest.watch(Keys.one("k"));
        Watch denied = guest.watch(Keys.all());
        Watch after = guest.watch(Keys.one("k"));
        Watch tooLarge = guest.watch(Keys.one("k".repeat(3 << 20)))) {
      for (Watch refused : List.of(denied, tooLarge)) {
        assertFalse(refused.hasNext());
        assertInstanceOf(WatchOutcome.Failed.class, refused.outcome().orElseThrow());
      }
      // Each denial causes a login, and so a stream with another token.
      List<Watch> permitted = new ArrayList<>(List.of(before, after));
      for (int i = 0; i < SharedStreams.STREAMS_MAX; i++) {
        guest.watch(Keys.all()).close();
        permitted.add(guest.watch(Keys.one("k")));
      }
      long revision = guest.put("k", "").revision();
      permitted.forEach(watch -> assertEquals(revision, watch.next().revision()));
      assertTrue(permitted.stream().anyMatch(watch -> watch.reconnections() > 0), "none has moved");
    }
  }
}
