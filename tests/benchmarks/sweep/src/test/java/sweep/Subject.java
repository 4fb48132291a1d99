package sweep;

import io.metastore.api.Delete;
import io.metastore.api.KeyPermission;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A store under measurement, and the data that the rows need in it. */
final class Subject {
  /** The sizes are those of no other benchmark. */
  static final String SMALL = text(37);

  static final String LARGE = text(310_000);
  static final String PASSWORD = "sweep";

  final String name;
  final Metastore store;
  final Members members;

  /** The command line client. */
  final List<String> client;

  final Path folder;

  /** Used only by the main thread. */
  private final Deque<AutoCloseable> cleanUps = new ArrayDeque<>();

  Subject(String name, Metastore store, Members members, List<String> client, Path folder) {
    this.name = name;
    this.store = store;
    this.members = members;
    this.client = client;
    this.folder = folder;
    store.put("/small", SMALL);
    store.put("/large", LARGE);
    fill("/few/", 17, SMALL);
    fill("/many/", 13_000, text(130));
    for (int i = 0; i < 37; i++) {
      store.put("/blobs/" + i, text(70_000 + i));
    }
    var access = store.admin().access();
    for (String user : List.of("root", "reader")) {
      access.addUser(user, PASSWORD);
      access.addRole(user);
      access.grantRole(user, user);
    }
    access.grantPermission("reader", KeyPermission.read(Keys.prefix("/")));
  }

  private static String text(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return Base64.getUrlEncoder().encodeToString(bytes).substring(0, length).replace('-', '_');
  }

  boolean isEtcd() {
    return name.equals("etcd");
  }

  /** Closes the argument after the measurement. */
  <T extends AutoCloseable> T closing(T resource) {
    cleanUps.push(resource);
    return resource;
  }

  void cleanUp() throws Exception {
    while (!cleanUps.isEmpty()) {
      cleanUps.pop().close();
    }
  }

  /** Puts keys in folders of 100, and returns the revision of the last. */
  long fill(String prefix, int keys, String value) {
    return IntStream.iterate(0, first -> first < keys, first -> first + 100)
        .mapToObj(
            first ->
                IntStream.range(first, Math.min(keys, first + 100))
                    .mapToObj(i -> Put.of("%s%03d/%02d".formatted(prefix, i / 100, i % 100), value))
                    .toArray(Operation[]::new))
        .map(puts -> store.async().txn(Txn.when().then(puts)))
        .toList()
        .stream()
        .mapToLong(txn -> txn.join().revision())
        .max()
        .orElseThrow();
  }

  /** Puts keys and deletes them, and returns the revision before the delete. */
  long deleted(String prefix, int keys) {
    long revision = fill(prefix, keys, SMALL);
    store.delete(Delete.of(Keys.prefix(prefix)));
    return revision;
  }

  /** Puts 700 versions of the key {@code /deep}, and returns the revision of the first. */
  long versions() {
    long first = store.put("/deep", "first").revision();
    IntStream.range(1, 700)
        .mapToObj(i -> store.async().put("/deep", SMALL + i))
        .toList()
        .forEach(CompletableFuture::join);
    return first;
  }

  /** Discards the history, of which a faster store has got more. */
  void forget() throws Exception {
    long revision = store.put("/small", SMALL).revision();
    if (members.isEmpty()) {
      store.compact(revision);
    } else {
      members.grpc().send(Rpc.Method.COMPACT, "physical: true revision: " + revision);
    }
  }

  /** Replaces the history with 11 000 deleted keys, and returns the newest revision. */
  long manyDeletes() throws Exception {
    forget();
    return deleted("/gone/", 11_000) + 1;
  }

  /** Grants a lease for the time of the measurement. */
  long lease() {
    return closing(store.lease(Duration.ofMinutes(5))).id();
  }

  /** Grants a lease with 1900 keys. */
  long leaseWithKeys() {
    Lease lease = closing(store.lease(Duration.ofMinutes(5)));
    IntStream.range(0, 1900)
        .mapToObj(i -> store.async().put(Put.of("/leased/" + i, SMALL).withLease(lease)))
        .toList()
        .forEach(CompletableFuture::join);
    return lease.id();
  }

  /** Turns authentication on for the time of the measurement. */
  void authenticating() {
    store.admin().access().enable();
    Metastore root = closing(connectAs("root"));
    closing(root.admin().access()::disable);
  }

  Metastore connectAs(String user) {
    return Metastore.remote(members.urls()).asUser(user, PASSWORD).connect();
  }

  /** Ends the setup of a row for a feature that only MetaStore has. */
  void notEtcd() throws Row.NotOffered {
    if (isEtcd()) {
      throw new Row.NotOffered();
    }
  }
}
