package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.support.bucket.S3Server;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers whose backups are in the bucket of a real S3 server. */
@Tag("operations")
final class BucketIT {
  private static final String FAILING = "metastore_archive_failing";

  private final List<ServerProcess> servers = new ArrayList<>();
  private final Map<String, String> variables = new HashMap<>(S3Server.variables());
  private final Path temp;
  private final S3Server s3;
  private final URI archive;

  BucketIT(@TempDir Path temp) throws IOException {
    this.temp = temp;
    s3 = S3Server.start(temp.resolve("s3"));
    archive = s3.address("archive");
  }

  @AfterEach
  void noLogHasTheSecret() throws IOException {
    servers.forEach(ServerProcess::close);
    s3.close();
    for (ServerProcess server : servers) {
      String log = server.errors() + server.output();
      System.out.println(log);
      assertFalse(log.contains(S3Server.SECRET));
    }
  }

  @Test
  void writesOfAnOutageAreArchivedAfterItAndRestored() throws Exception {
    ServerProcess server = launch("first");
    server.awaitLine("snapshot archived");
    s3.setFault(new LinkFault.Cut());
    awaitLog(server, "archive cannot be written.*s3://backups/archive");
    Await.until("the alarm begins", () -> metric(server, FAILING) == 1);
    put(server, "during the outage");
    s3.setFault(new LinkFault.None());
    awaitArchived(List.of(server));
    Await.until("the alarm ends", () -> metric(server, FAILING) == 0);

    s3.setFault(new LinkFault.Silence());
    Await.until("silence raises the alarm", () -> metric(server, FAILING) == 1);
    try (TestClient client = TestClient.of(server)) {
      client.put("other", "during the silence");
    }
    server.terminate();
    assertEquals(0, server.exitCode());
    s3.setFault(new LinkFault.None());
    Command verify = snapshot("verify", archive);
    assertEquals(0, verify.exitCode(), verify::toString);
    assertTrue(
        verify.output().contains("?" + archive.getRawQuery() + " reaches"), verify::toString);
    assertEquals("during the outage", restoredValue(archive));
  }

  @Test
  void aScheduledSnapshotIsRestoredWithTheEndpointInAVariable() throws Exception {
    variables.put("AWS_ENDPOINT_URL", s3.endpoint());
    Path folder = Files.createDirectory(temp.resolve("first"));
    ServerProcess server =
        ServerProcess.start(
            folder, variables, "--snapshot-dir=s3://backups/files", "--snapshot-schedule=2s");
    servers.add(server);
    awaitLog(server, "snapshot saved.* revision=" + put(server, "saved"));
    server.kill();
    assertEquals("saved", restoredValue(URI.create("s3://backups/" + s3.list("files").getLast())));
  }

  @Test
  void oneKeyComesBackFromTheArchiveAndFromASnapshot() throws Exception {
    ServerProcess server =
        launch("first", "--snapshot-dir=" + s3.address("files"), "--snapshot-schedule=2s");
    server.awaitLine("snapshot archived");
    long good = put(server, "good");
    awaitLog(server, "snapshot saved.* revision=" + good);
    awaitArchived(List.of(server));
    // Later snapshots have that revision in their history.
    for (URI from : List.of(archive, s3.address(s3.list("files").getLast()))) {
      put(server, "bad");
      String[] words =
          Command.metastore(
              "restore",
              "key",
              "--rev=" + good,
              "--from=" + from,
              "--endpoints=" + server.endpoint());
      Command restore = Command.run(temp, variables, words);
      assertEquals(0, restore.exitCode(), restore::toString);
      assertEquals("good", value(server));
    }
  }

  @Test
  void aWrongKeyIsReportedAndStopsNoWrite() throws Exception {
    foundWithoutBackups("first");
    variables.put("AWS_SECRET_ACCESS_KEY", S3Server.SECRET + "-mistyped");
    ServerProcess server =
        launch("first", "--archive-interval=1m", "--snapshot-dir=" + s3.address("files"));
    awaitLog(server, "archive cannot be written.*SignatureDoesNotMatch");
    awaitLog(server, "no snapshot saved.*SignatureDoesNotMatch");
    assertEquals(1, metric(server, FAILING));
    put(server, "served");
    assertFails("SignatureDoesNotMatch", snapshot("verify", archive));
    assertFails(
        "credentials", snapshot("verify", URI.create(archive + "&secret=" + S3Server.SECRET)));
  }

  @Test
  void anAddressWithASecretIsRefusedWithoutRepeatingIt() throws Exception {
    ServerProcess server =
        launch("first", "--snapshot-dir=" + archive + "&secret=" + S3Server.SECRET);
    assertFails("credentials", new Command(server.exitCode(), server.output(), server.errors()));
  }

  @Test
  void aSessionTokenIsNotLogged() throws Exception {
    foundWithoutBackups("first");
    variables.put("AWS_SESSION_TOKEN", "token-of-the-test");
    ServerProcess server = launch("first", "--archive-interval=1m");
    awaitLog(server, "archive begins|archive cannot be written.*HTTP");
    assertFalse(logs(server, "token-of-the-test"));
  }

  @Test
  void aDamagedObjectIsReportedAndSentAgain() throws Exception {
    ServerProcess server = launch("first", "--archive-snapshot-interval=2s");
    server.awaitLine("snapshot archived");
    damageSharedFiles();
    awaitLog(
        server, "(?s)the archive has a damaged file.*s3://backups/archive/.*snapshot archived");
    assertTrue(metric(server, "metastore_archive_damaged_files_total") > 0);
    put(server, "served");
    double seconds = System.currentTimeMillis() / 1000.0;
    Await.until(
        "a later snapshot",
        () -> metric(server, "metastore_archive_snapshot_timestamp_seconds") > seconds);
    server.kill();
    assertEquals("served", restoredValue(archive));

    damageSharedFiles();
    assertFails("is damaged", snapshot("verify", archive));
    assertFails("is damaged", snapshot("restore", archive, "--data-dir=refused"));
  }

  private void damageSharedFiles() {
    s3.list(s3.list("archive").getFirst()).stream()
        .filter(key -> key.contains("/file-"))
        .forEach(s3::damage);
  }

  @Test
  void newInstancesWaitForTheBucketAndServeTheDataOfALostCluster() throws Exception {
    List<ServerProcess> lost = instances("lost");
    long revision = 0;
    for (ServerProcess instance : lost) {
      revision = put(instance, "of " + lost.indexOf(instance));
    }
    awaitArchived(lost);
    lost.forEach(ServerProcess::close);
    assertEquals(0, Command.run(temp, Map.of(), "sh", "-c", "rm -r lost?/data").exitCode());

    s3.setFault(new LinkFault.Cut());
    List<ServerProcess> fresh = instances("fresh");
    Await.until(
        "the founder waits",
        () ->
            fresh.stream()
                .anyMatch(one -> logs(one, "cannot be restored yet.*s3://backups/archive")));
    assertFalse(fresh.stream().anyMatch(one -> logs(one, "ready to serve")));
    s3.setFault(new LinkFault.None());
    for (ServerProcess instance : fresh) {
      assertEquals("of 2", value(instance));
    }
    assertEquals(
        1,
        fresh.stream().filter(one -> logs(one, "has restored the cluster.*data-until=")).count());
    long raised = put(fresh.getFirst(), "new");
    assertTrue(raised > revision + 1_000_000, "revision " + raised);
    assertEquals("new", value(fresh.getLast()));
    awaitArchived(fresh);
  }

  private List<ServerProcess> instances(String generation) throws IOException {
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      addresses.add(
          "127.0.0.1:"
              + ServerProcess.peerPort(Files.createDirectory(temp.resolve(generation + i))));
    }
    List<ServerProcess> launched = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      launched.add(
          launch(
              generation + i,
              "--auto-cluster=" + String.join(",", addresses),
              "--initial-cluster-token=test",
              "--archive-restore"));
    }
    return launched;
  }

  /** A first start needs backups that can be read. */
  private void foundWithoutBackups(String name) throws Exception {
    ServerProcess.start(Files.createDirectories(temp.resolve(name))).close();
  }

  private ServerProcess launch(String name, String... more) throws IOException {
    List<String> flags =
        new ArrayList<>(
            List.of("--archive-dir=" + archive, "--archive-interval=1s", "--log-level=debug"));
    flags.addAll(List.of(more));
    servers.add(
        ServerProcess.launch(
            Files.createDirectories(temp.resolve(name)),
            FreePorts.next(),
            variables,
            flags.toArray(String[]::new)));
    return servers.getLast();
  }

  private String restoredValue(URI backup) throws Exception {
    Path folder = Files.createDirectory(temp.resolve("restored"));
    String url = "http://127.0.0.1:" + ServerProcess.peerPort(folder);
    Command restore =
        snapshot(
            "restore",
            backup,
            "--data-dir=restored/data",
            "--initial-cluster=default=" + url,
            "--initial-advertise-peer-urls=" + url);
    assertEquals(0, restore.exitCode(), restore::toString);
    try (ServerProcess restored = ServerProcess.start(folder)) {
      return value(restored);
    }
  }

  private Command snapshot(String verb, URI backup, String... flags) throws Exception {
    Stream<String> words =
        Stream.concat(Stream.of("snapshot", verb, backup.toString()), Stream.of(flags));
    return Command.run(temp, variables, Command.metastore(words.toArray(String[]::new)));
  }

  private static void assertFails(String reason, Command command) {
    String all = command.toString();
    assertTrue(
        command.exitCode() != 0 && all.contains(reason) && !all.contains(S3Server.SECRET), all);
  }

  private static void awaitArchived(List<ServerProcess> cluster) {
    double seconds = System.currentTimeMillis() / 1000.0;
    Await.until(
        "a snapshot", () -> cluster.stream().anyMatch(one -> logs(one, "snapshot archived")));
    Await.until(
        "the log",
        () ->
            cluster.stream()
                .anyMatch(
                    one -> metric(one, "metastore_archive_complete_timestamp_seconds") > seconds));
  }

  private static long put(ServerProcess server, String value) throws Exception {
    return call(server, store -> store.put("key", value).revision());
  }

  private static String value(ServerProcess server) throws Exception {
    return call(server, store -> store.get("key")).orElseThrow().valueText();
  }

  private static <T> T call(ServerProcess server, Function<Metastore, T> call) throws Exception {
    server.awaitLine("ready to serve client requests");
    try (Metastore store = Metastore.remote("http://" + server.endpoint()).connect()) {
      return Await.answer("a request", () -> call.apply(store));
    }
  }

  private static void awaitLog(ServerProcess server, String pattern) throws Exception {
    server.awaitServing();
    Await.until(pattern, () -> logs(server, pattern));
  }

  private static boolean logs(ServerProcess server, String pattern) {
    assertTrue(server.isAlive(), "a server has ended");
    try {
      return Pattern.compile(pattern).matcher(server.errors()).find();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static double metric(ServerProcess server, String name) {
    try {
      return TestServer.http(server.clientPort(), "GET", "/metrics")
          .body()
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst()
          .orElse(Double.NaN);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
