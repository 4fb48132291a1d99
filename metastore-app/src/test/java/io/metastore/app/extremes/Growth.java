package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.support.model.Command;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Check that a request of ten times the size costs about as much as ten of the smaller ones. The
 * cost is the member's processor time, which depends little on what else the machine does.
 */
final class Growth {
  private static final int KEYS = 10_000;
  private static final int FACTOR = 10;

  /** Quadratic work would have a ratio of ten. */
  private static final int RATIO_MAX = 3;

  /** Allowance for a garbage collection, a flush or a compilation. */
  private static final Duration NOISE = Duration.ofMillis(200);

  /** Number of measurements in a row that a request must fail. */
  private static final int ATTEMPTS = 4;

  private final Client client;

  /** Id of the last lease, above those of the workloads. Used by one thread. */
  private long lease = 100;

  Growth(Client client) {
    this.client = client;
  }

  void check() throws Exception {
    // The first large requests also pay for what a member does once, such as building an index.
    costs(1);
    Map<String, String> suspects = excesses();
    for (int attempt = 1; attempt < ATTEMPTS && !suspects.isEmpty(); attempt++) {
      System.out.println("  measuring again: " + suspects);
      suspects.keySet().retainAll(excesses().keySet());
    }
    assertTrue(suspects.isEmpty(), () -> "costs grow faster than sizes: " + suspects);
  }

  private Map<String, String> excesses() throws Exception {
    Map<String, Duration> small = costs(FACTOR);
    Map<String, String> excesses = new TreeMap<>();
    costs(1)
        .forEach(
            (request, large) -> {
              Duration parts = small.getOrDefault(request, Duration.ZERO);
              if (large.compareTo(parts.multipliedBy(RATIO_MAX).plus(NOISE)) > 0) {
                excesses.put(
                    request,
                    large.toMillis() + " ms at once, " + parts.toMillis() + " ms in parts");
              }
            });
    return excesses;
  }

  /** Returns the cost of each kind of request if the work is divided into parts. */
  private Map<String, Duration> costs(int parts) throws Exception {
    Map<String, Duration> costs = new HashMap<>();
    int keys = KEYS / parts;
    int bytes = client.member().flags().payloadBytesMax() / parts;
    int operations = new Shape(KEYS, 16, 16).putsMax(client.member().flags()) / parts;
    for (int part = 0; part < parts; part++) {
      lease++;
      client.grant(new Command.Grant(lease, 86_400));
      Records records = new Records("/g" + lease + "/", new Shape(keys, 16, 16), lease);
      for (Map.Entry<String, Tasks.Task> request :
          requests(records, operations, bytes).entrySet()) {
        Duration before = client.member().processorTime();
        request.getValue().run();
        costs.merge(
            request.getKey(), client.member().processorTime().minus(before), Duration::plus);
      }
    }
    return costs;
  }

  private Map<String, Tasks.Task> requests(Records records, int operations, int bytes)
      throws Exception {
    int keys = records.shape().keys();
    long before = client.smallPut();
    Command.Watch watch = new Command.Watch(records.all(), before + 1, false, true, true);
    Map<String, Tasks.Task> requests = new LinkedHashMap<>();
    requests.put(
        "puts",
        () -> Tasks.map(records.creation(operations), puts -> puts.execute(client, before)));
    requests.put("gets", () -> client.read(records.gets(operations)));
    requests.put("range", () -> client.read(records.range(keys)));
    requests.put("sorted range", () -> client.read(records.sorted(keys, Command.Target.VALUE)));
    requests.put("stream", () -> client.read(new Command.Stream(records.range(keys))));
    requests.put("keys of a lease", () -> client.read(new Command.LeaseKeys(records.lease())));
    requests.put("watch", () -> client.retry(to -> Calls.watch(to, watch, true, keys)));
    Command delete = new Command.Delete(records.first(keys / 2), true);
    Write revoke = new Write(new Command.Revoke(records.lease()), records.all(), 0);
    requests.put("delete", () -> records.removal(delete).execute(client, client.smallPut()));
    requests.put("revoke", () -> revoke.execute(client, client.smallPut()));
    int keyBytes = client.member().flags().keyBytesMax();
    Records large = new Records(records.prefix(), new Shape(1, keyBytes, bytes - keyBytes), 0);
    requests.put("large put", () -> client.call(KVGrpc.getPutMethod(), Requests.put(large.put(0))));
    requests.put("large get", () -> client.read(large.get(0)));
    return requests;
  }
}
