package example.probe;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.RefusedException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/** Program that uses a store. It never calls exit, so a thread that is left keeps it running. */
public final class Probe {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private Probe() {}

  /** Each argument is the URL of a server, or the name of an engine for a store in {@code data}. */
  public static void main(String... arguments) {
    for (String argument : arguments) {
      try {
        if (argument.startsWith("http")) {
          connect(argument);
        } else {
          open(argument);
        }
        System.out.println("works: " + argument);
      } catch (RefusedException e) {
        System.out.println("refused: " + e.getMessage());
      }
    }
  }

  private static void open(String engine) {
    EmbeddedSetup setup =
        Metastore.embedded(Path.of("data"))
            .withStorage(engine)
            .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    try (Metastore store = setup.open()) {
      use(store.withTimeout(TIMEOUT));
      connect(store.endpoints().getFirst().toString());
    }
  }

  private static void connect(String url) {
    try (Metastore store = Metastore.remote(url).withRequestTimeout(TIMEOUT).connect()) {
      use(store);
    }
  }

  /** Writes a key, and reads it with a get and a watch. The lock keeps other programs away. */
  public static void use(Metastore store) {
    long start = store.status().revision();
    String value = "after " + start;
    try (Lock.Held lock = store.lock("/lock").acquire();
        Watch watch = store.watch(WatchOptions.of(Keys.prefix("/keys/")).from(start + 1))) {
      store.txn(Txn.when(lock.stillHeld()).then(Put.of("/keys/a", value)));
      String seen = watch.next().key().utf8() + " " + store.get("/keys/a").get().valueText();
      if (!seen.equals("/keys/a " + value)) {
        throw new IllegalStateException(seen + " is not " + value);
      }
    }
  }
}
