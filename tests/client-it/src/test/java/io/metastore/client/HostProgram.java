package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.Delete;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.backup.BackupPlan;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Program with a cluster of two members and a client, or with one instance, for {@link
 * TaskErrorsIT}. It reads a command from each line, and answers with a line. Its recipes live as
 * long as their stores.
 */
final class HostProgram {
  /** Read by {@link ErrorInjector}. */
  @SuppressWarnings(
      "StaticAssignmentOfThrowable") // A debugger cannot create it in a waiting thread.
  static final Error ERROR = new StackOverflowError("of this test");

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final AtomicReference<@Nullable Object> BALLAST = new AtomicReference<>();

  private final Metastore store;
  private final AtomicLong heard = new AtomicLong();
  private final AtomicBoolean inOrder = new AtomicBoolean(true);
  private final ListeningWatch watch;
  private final PrefixCache cache;
  private final InstanceRegistry.Registration registration;
  private final ElectionCandidate candidate;

  private HostProgram(Metastore store, String name) {
    this.store = store;
    watch = store.watch(WatchOptions.of(Keys.one("/k")).from(1), this::hear);
    cache = Await.answer("a cache", () -> store.cache("/k"));
    registration = store.registry("/own").withTtl(TIMEOUT).registerOrRetry(name, "");
    candidate =
        store.election("/own/leader-" + name).withTtl(TIMEOUT).join(name, term -> {}, () -> {});
    store.admin().onLeaderChange(change -> {});
  }

  private void hear(WatchEvent event) {
    if (((WatchEvent.Stored) event).entry().version() != heard.incrementAndGet()) {
      inOrder.set(false);
    }
  }

  private void check() {
    Await.answer("a put", () -> store.put("/k", ""));
    KeyValue put = Await.answer("a get", () -> store.get("/k")).orElseThrow();
    Await.until("the listener", () -> heard.get() >= put.version() || watch.outcome().isPresent());
    assertTrue(inOrder.get(), "each event once");
    Await.until("the cache", () -> cache.snapshot().revision() >= put.modRevision());
    Await.until(
        "the registration",
        () ->
            registration.isRegistered()
                && Await.answer("its key", () -> store.get(registration.key())).isPresent());
    Await.until("the candidate", candidate::isLeading);
  }

  private void close() {
    try {
      store.close();
    } catch (IllegalStateException e) {
      System.out.println("a failed member has not closed cleanly: " + e);
    }
  }

  private static EmbeddedSetup setup() {
    return Metastore.inMemory()
        .withRequestTimeout(TIMEOUT)
        .withMemory(16 << 20)
        .withElections(Duration.ofMillis(50), Duration.ofMillis(400));
  }

  /** Opens an instance with automatic membership and both kinds of backups. */
  private static List<HostProgram> openInstance(Path backups) throws IOException {
    String address = "127.0.0.1:" + FreePorts.next();
    Path archive = Files.createDirectories(backups.resolve("archive"));
    Path snapshots = Files.createDirectories(backups.resolve("snapshots"));
    Metastore store =
        setup()
            .inCluster(
                AutoCluster.of("t", List.of(address))
                    .withFounders(1)
                    .withPeerUrl(URI.create("http://" + address)))
            .backingUp(BackupPlan.archive(archive.toUri()).withLogInterval(Duration.ofSeconds(1)))
            .backingUp(BackupPlan.snapshots(snapshots.toUri()))
            .open();
    return List.of(new HostProgram(store, "instance"));
  }

  /** Returns true if the members take a write, and false if one reports that it has ended. */
  private static boolean recover(List<HostProgram> users) {
    return Await.answer(
        "writes or a failure",
        () -> {
          if (users.stream().anyMatch(user -> user.store.failure().isPresent())) {
            return false;
          }
          users.forEach(user -> user.store.put("/k", ""));
          return true;
        });
  }

  private static List<HostProgram> open() {
    Map<String, URI> members = new TreeMap<>();
    List.of("a", "b")
        .forEach(name -> members.put(name, URI.create("http://127.0.0.1:" + FreePorts.next())));
    EmbeddedSetup setup = setup();
    Metastore a =
        setup
            .asMember("a", members, "t")
            .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .open();
    Metastore b = setup.asMember("b", members, "t").open();
    Metastore client =
        Metastore.remote(a.endpoints().getFirst().toString()).withRequestTimeout(TIMEOUT).connect();
    return List.of(
        new HostProgram(client, "client"), new HostProgram(a, "a"), new HostProgram(b, "b"));
  }

  /** Wakes the threads that accept connections. */
  private static void knock(Metastore client) {
    List<URI> ports = new ArrayList<>(client.endpoints());
    Await.answer("the members", () -> client.admin().members())
        .forEach(member -> ports.addAll(member.peerUrls()));
    ports.forEach(port -> Await.until("the port " + port, () -> accepts(port)));
  }

  private static boolean accepts(URI port) {
    try (Socket socket = new Socket(port.getHost(), port.getPort())) {
      return socket.isConnected();
    } catch (IOException closed) {
      return false;
    }
  }

  private static void fillHeap() {
    for (long end = 0, now = System.nanoTime();
        end == 0 || now - end < 0;
        now = System.nanoTime()) {
      try {
        BALLAST.set(new Object[] {BALLAST.get(), end == 0 ? new byte[200] : null});
      } catch (OutOfMemoryError e) {
        end = end == 0 ? System.nanoTime() + 3_000_000_000L : end;
      }
    }
    BALLAST.set(null);
  }

  public static void main(String[] arguments) throws IOException {
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              failure.printStackTrace();
              System.exit(1);
            });
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    String backups = System.getProperty("backups");
    List<HostProgram> users = backups == null ? open() : openInstance(Path.of(backups));
    for (String command = commands.readLine(); command != null; command = commands.readLine()) {
      if (command.equals("fill")) {
        fillHeap();
        if (!recover(users)) {
          System.out.println("> ended");
          continue;
        }
      }
      if (command.equals("reopen")) {
        users.forEach(HostProgram::close);
        users = open();
      }
      if (command.equals("await the failure")) {
        Metastore member = users.get(1).store;
        Await.until("the failure", () -> member.failure().isPresent());
        System.out.println("> reported");
        continue;
      }
      Metastore first = users.getFirst().store;
      Await.answer("a deletion", () -> first.delete(Delete.of(Keys.prefix("/own/"))));
      users.forEach(HostProgram::check);
      knock(first);
      System.out.println(
          users.stream().anyMatch(user -> user.watch.outcome().isPresent())
              ? "> reported"
              : "> works");
    }
    System.exit(0);
  }
}
