package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.QuotaUse;
import io.metastore.api.Range;
import io.metastore.app.differential.OurNode;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guide for a shared cluster, whose commands run as they are written while two teams work. */
@Tag("operations")
@SuppressWarnings("NullAway.Init") // the test starts the server with the guide's flags
final class SharedClusterGuideIT {
  private static final Path GUIDE = Path.of("../docs/shared-cluster.md");
  private static final long QUOTA_BYTES = 1 << 20;

  @TempDir private Path folder;
  private OurNode node;

  /** Team that writes, reads and takes leases until it is closed. Any failure fails the test. */
  private static final class Neighbour implements AutoCloseable {
    private final Metastore store;
    private final String prefix;
    private final long firstRevision;
    private final CompletableFuture<Void> working;
    private volatile boolean closed;

    Neighbour(Metastore store, String prefix) {
      this.store = store;
      this.prefix = prefix;
      firstRevision = store.put(prefix + "setting", "first").revision();
      store.put(prefix + "setting", "second");
      working = CompletableFuture.runAsync(this::keepWorking, TestThread::start);
    }

    private void keepWorking() {
      // The rounds are few enough for the team's own quota.
      for (int round = 0; round < 2000 && !closed; round++) {
        work();
        BackgroundLoad.pause();
      }
    }

    void work() {
      long lease = store.grantLease(0, Duration.ofHours(1));
      store.put(Put.of(prefix + lease, "up").withLease(lease));
      assertTrue(store.renewLease(lease).isPresent());
      assertTrue(store.revokeLease(lease));
      Range past = Range.of(prefix + "setting").at(firstRevision);
      assertEquals("first", store.range(past).first().orElseThrow().valueText());
    }

    @Override
    public void close() {
      closed = true;
      working.join();
    }
  }

  @Test
  void oneTeamFillsItsQuotaAndTheOthersNoticeNothing() throws Exception {
    List<String> blocks =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(Files.readString(GUIDE))
            .results()
            .map(block -> block.group(1))
            .toList();
    assertEquals(6, blocks.size(), "each block must run below");
    try (OurNode started = serve(blocks.get(0))) {
      node = started;
      run(blocks.get(1));
      try (Metastore root = connect("root");
          Metastore workers = connect("workers");
          Metastore config = connect("config")) {
        try (Neighbour one = new Neighbour(workers, "/workers/");
            Neighbour other = new Neighbour(config, "/config/")) {
          checkRefusal(run(blocks.get(2)), root);
          one.work();
          other.work();
          run(blocks.get(3));
          assertTrue(control(root).bytes() > QUOTA_BYTES);
          String top = run(blocks.get(4)).output();
          assertTrue(top.matches("(?s).*\\bUSER .*"), top);
          assertTrue(Files.size(folder.resolve("shared.snapshot")) > 0);
          one.work();
          other.work();
        }
        undo(blocks.get(5), root);
        Await.until("the compaction frees bytes", () -> control(root).bytes() < QUOTA_BYTES / 5);
      }
    }
  }

  private static void checkRefusal(Command filling, Metastore root) {
    assertTrue(
        filling.errors().contains("quota exceeded: the prefix \"/control/\""), filling::toString);
    assertTrue(filling.output().contains("/control/ uses 95 % of its quota"), filling::toString);
    assertEquals(List.of(), root.admin().alarms());
  }

  private static QuotaUse control(Metastore root) {
    return root.admin().quotas().stream()
        .filter(use -> use.quota().prefix().utf8().equals("/control/"))
        .findFirst()
        .orElseThrow();
  }

  private void undo(String block, Metastore root) throws Exception {
    Instant before = Instant.now();
    String login = "--user=root:" + password("root");
    String from = "--from=" + folder.resolve("archive");
    String endpoint = "--endpoints=" + node.endpoint();
    Object[] trial = {
      "restore", "--prefix", "/config/", "--at=" + before, from, "--dry-run", endpoint, login
    };
    Await.until("the archive has that time", () -> Command.inThisJvm(trial).exitCode() == 0);
    root.delete(Delete.of(Keys.prefix("/config/")));
    // In place of the retention.
    root.compact(root.put("/workers/setting", "later").revision());

    run(block.replace("14:04", before.toString()));

    assertEquals("second", root.get("/config/setting").orElseThrow().valueText());
    assertEquals("later", root.get("/workers/setting").orElseThrow().valueText());
  }

  /** Runs the commands before {@code metastore serve}, and starts a server with its flags. */
  private OurNode serve(String block) throws Exception {
    String[] parts = block.split("metastore serve", 2);
    assertEquals(0, Command.run(folder, Map.of(), "sh", "-ec", parts[0]).exitCode());
    Map<String, String> settings = new HashMap<>(Map.of("archive-interval", "1s"));
    Pattern.compile("--([a-z-]+)=(\\S+)")
        .matcher(parts[1])
        .results()
        .forEach(
            flag -> {
              Path file = folder.resolve(flag.group(2));
              settings.put(flag.group(1), Files.exists(file) ? file.toString() : flag.group(2));
            });
    return OurNode.startReady(folder, "rocksdb", settings);
  }

  private Command run(String block) throws Exception {
    String script = block.replace("127.0.0.1:2379", node.endpoint() + " --command-timeout 2m");
    Map<String, String> environment =
        Map.of("PATH", Command.home() + "/bin:/usr/bin:/bin", "HOME", folder.toString());
    Command ended = Command.run(folder, environment, "sh", "-ec", script);
    assertEquals(0, ended.exitCode(), ended::toString);
    return ended;
  }

  private String password(String user) throws IOException {
    return Files.readString(folder.resolve(user + "-password")).strip();
  }

  private Metastore connect(String user) throws IOException {
    return Metastore.remote("http://" + node.endpoint())
        .asUser(user, password(user))
        .connect()
        .withTimeout(Duration.ofMinutes(2));
  }
}
