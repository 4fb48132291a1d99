package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.storage.StorageException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Embedded members whose storage fails for a moment. */
class FailedMemberIT {
  @TempDir private Path temp;

  @ParameterizedTest
  @ValueSource(strings = {"sole", "listed", "automatic"})
  void memberStartsAgainWithItsDataAndItsWatches(String kind) throws Exception {
    try (Instances all = new Instances(temp)) {
      if (kind.equals("automatic")) {
        all.start("a", "b", "c");
      } else {
        Map<String, URI> list = new HashMap<>();
        for (String name : kind.equals("sole") ? List.of("a") : List.of("a", "b", "c")) {
          list.put(name, URI.create("http://127.0.0.1:" + FreePorts.next()));
        }
        list.keySet().forEach(name -> all.openListed(name, list));
      }
      Metastore store = all.store("a");
      long first = Await.answer("a put", () -> store.put("before", "1")).revision();
      List<Long> seen = new CopyOnWriteArrayList<>();
      var quiet = store.watch(Keys.prefix("after"), event -> seen.add(event.revision()));
      // The watched keys stay quiet until after a compaction.
      try (Watch busy = store.watch(Keys.one("busy"))) {
        long compacted = 0;
        for (int i = 0; i < 3; i++) {
          Await.answer("a put", () -> store.put("busy", "1"));
          compacted = busy.poll(Duration.ofMinutes(1)).orElseThrow().revision();
        }
        store.compact(compacted);
      }

      all.node("a")
          .lifecycle
          .scope()
          .fork(
              "write",
              () -> {
                throw new StorageException("the disk fails");
              });
      Await.until("the failure", all.node("a").lifecycle::isClosing);

      long last =
          Await.answer(
                  "a put",
                  () -> {
                    assertEquals(Optional.empty(), store.failure());
                    return store.put("after", "2");
                  })
              .revision();
      assertEquals(
          first, Await.answer("a get", () -> store.get("before")).orElseThrow().modRevision());
      Await.until("the event", () -> seen.contains(last) || quiet.outcome().isPresent());
      assertEquals(Optional.empty(), quiet.outcome());
    }
  }
}
