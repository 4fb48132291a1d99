package example;

import io.metastore.api.Election;
import io.metastore.api.FairSemaphore;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.WatchEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Program that uses the common recipes. The argument is the store's directory. */
public final class Recipes {
  private static final Duration TTL = Duration.ofSeconds(15);

  private Recipes() {}

  public static void main(String[] arguments) throws InterruptedException {
    try (Metastore store = Metastore.embedded(Path.of(arguments[0])).open()) {
      try (PrefixCache config = store.cache("/config/")) {
        BlockingQueue<WatchEvent> changes = new LinkedBlockingQueue<>();
        config.addListener(change -> changes.addAll(change.events()));
        store.put("/config/limit", "10");
        System.out.println("changed " + changes.take().key());
        System.out.println("limit " + config.get("/config/limit").orElseThrow().valueText());
      }

      store.update("/motto", old -> old.orElse("hello") + "!");
      System.out.println("order " + store.counter("/orders").increment());
      store.put("/sessions/7", "alice", Duration.ofMinutes(30));

      try (Lock.Held lock = store.lock("/locks/report").withTtl(TTL).acquire()) {
        lock.onLost(() -> System.out.println("stop the report"));
        String token = Long.toString(lock.fencingToken());
        store.txn(Txn.when(lock.stillHeld()).then(Put.of("/report", token)));
      }

      Election election = store.election("/leader").withTtl(TTL);
      try (var me = election.join("me", term -> {}, () -> System.out.println("stop leading"))) {
        System.out.println("leading " + me.awaitLeadership(Duration.ofMinutes(1)).isPresent());
      }

      try (FairSemaphore.Permit permit = store.semaphore("/permits/export", 3).acquire()) {
        System.out.println("exporting " + permit.isHeld());
      }

      InstanceRegistry billing = store.registry("/services/billing");
      try (InstanceRegistry.Registration me = billing.register("host-1", "10.0.0.1:8080")) {
        System.out.println(me.key() + " is one of " + billing.instances());
      }
    }
  }
}
