package transfers;

import io.metastore.api.Metastore;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Measures transfers and updates through one client, and prints the calls per second of each load.
 * Only {@link Transfers} needs {@code transact}, so the updates also run on the client of 0.8.0.
 */
final class Loads {
  private final Metastore store;
  private final int clients;

  private Loads(Metastore store, int clients) {
    this.store = store;
    this.clients = clients;
  }

  /** The arguments: endpoints, clients, seconds of the warm-up, seconds of each load, the loads. */
  public static void main(String[] arguments) throws Exception {
    String[] endpoints = arguments[0].split(",", -1);
    try (Metastore store =
        Metastore.remote(endpoints).withRequestTimeout(Duration.ofMinutes(1)).connect()) {
      Loads loads = new Loads(store, Integer.parseInt(arguments[1]));
      String[] names = Arrays.copyOfRange(arguments, 4, arguments.length);
      loads.rate(names[0], "/warm-up/", Long.parseLong(arguments[2]));
      for (String name : names) {
        double rate = loads.rate(name, "/" + name + "/", Long.parseLong(arguments[3]));
        System.out.printf(Locale.ROOT, "%s\t%.1f%n", name, rate);
      }
    }
  }

  private double rate(String name, String prefix, long seconds) throws Exception {
    boolean hot = name.contains("hot");
    if (name.startsWith("update")) {
      return rate(
          () -> update(prefix + ThreadLocalRandom.current().nextInt(hot ? 1 : 1000)), seconds);
    }
    Transfers transfers =
        new Transfers(store, prefix, hot ? 2 : 1000, hot ? 2 : 4, name.endsWith("together"));
    double rate = rate(transfers::transfer, seconds);
    transfers.requireBalance();
    return rate;
  }

  /** Repeats a call on each client's thread. */
  private double rate(Runnable call, long seconds) throws Exception {
    long start = System.nanoTime();
    Callable<Long> client =
        () -> {
          long calls = 0;
          do {
            call.run();
            calls++;
          } while (System.nanoTime() - start < Duration.ofSeconds(seconds).toNanos());
          return calls;
        };
    long calls = 0;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Long> done : threads.invokeAll(Collections.nCopies(clients, client))) {
        calls += done.get();
      }
    }
    return calls / ((System.nanoTime() - start) / 1e9);
  }

  private void update(String key) {
    store.update(key, old -> Long.toString(Long.parseLong(old.orElse("0")) + 1));
  }
}
