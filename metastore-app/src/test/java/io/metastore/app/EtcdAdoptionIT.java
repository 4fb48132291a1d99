package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers on directories that etcd's tool has restored. */
final class EtcdAdoptionIT {
  @TempDir private Path folder;

  @BeforeEach
  void saveSnapshot() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    try (Etcd etcd = Etcd.start(folder)) {
      etcdctl("--endpoints=" + etcd.endpoint(), "put", "key", "saved");
      etcdctl("--endpoints=" + etcd.endpoint(), "snapshot", "save", "saved.db");
    }
  }

  private void etcdctl(String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of("etcdctl"));
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.addAll(List.of(words));
    Command run = Command.run(folder, Map.of(), command.toArray(String[]::new));
    assertEquals(0, run.exitCode(), run::toString);
  }

  private static void assertServes(String value, ServerProcess server) throws Exception {
    server.awaitServing();
    try (TestClient client = TestClient.of(server)) {
      assertEquals(Optional.of(value), client.value("key"));
    }
  }

  private void assertRefused(String reason) throws Exception {
    try (ServerProcess server = ServerProcess.launch(folder, FreePorts.next(), Map.of())) {
      assertEquals(2, server.exitCode());
      assertTrue(server.errors().contains(reason), server.errors());
    }
  }

  @Test
  void aRestoreKeepsTheRevisionIfTheServerIsTold() throws Exception {
    etcdctl("snapshot", "restore", "saved.db", "--data-dir=data");
    try (ServerProcess server = ServerProcess.start(folder, "--keep-revision")) {
      assertServes("saved", server);
      // A jump would have left revision 3 in its gap.
      etcdctl("--endpoints=" + server.endpoint(), "put", "key", "later");
      etcdctl("--endpoints=" + server.endpoint(), "get", "key", "--rev=3");
    }
  }

  @Test
  void aRestoreIsTakenOverOnceAndASecondOneIsNoticed() throws Exception {
    etcdctl("snapshot", "restore", "saved.db", "--data-dir=data");
    Path member = folder.resolve("data/member");
    Map<String, String> database = Tree.contents(member.resolve("snap"));
    Map<String, String> log = Tree.contents(member.resolve("wal"));
    ServerProcess.start(folder, "--name=n1").kill();
    // As after a crash just before the end of the adoption.
    Path former = folder.resolve("data/etcd-before-takeover");
    Files.move(member, folder.resolve("placeholder"));
    Files.move(former, member);
    Files.move(folder.resolve("data/identity"), folder.resolve("data/unfinished-restore"));
    try (ServerProcess server = ServerProcess.start(folder, "--name=n1")) {
      assertServes("saved", server);
      etcdctl("--endpoints=" + server.endpoint(), "put", "key", "later");
    }
    try (ServerProcess server = ServerProcess.start(folder, "--name=n1")) {
      assertServes("later", server);
    }
    assertEquals(database, Tree.contents(former.resolve("snap")));
    assertEquals(log, Tree.contents(former.resolve("wal")));

    etcdctl("snapshot", "restore", "saved.db", "--data-dir=again");
    Files.copy(
        folder.resolve("again/member/snap/db"),
        member.resolve("snap/db"),
        StandardCopyOption.REPLACE_EXISTING);
    assertRefused("other data of etcd");
    Files.move(member, folder.resolve("first"));
    Files.move(folder.resolve("again/member"), member);
    assertRefused("other data of etcd");
  }

  @Test
  void aRestoreOnWhichEtcdHasRunIsRefused() throws Exception {
    Path other = Files.createDirectory(folder.resolve("other"));
    etcdctl("snapshot", "restore", "saved.db", "--data-dir=other/etcd");
    try (Etcd etcd = Etcd.start(other)) {
      etcdctl("--endpoints=" + etcd.endpoint(), "get", "key");
    }
    Files.move(other.resolve("etcd"), folder.resolve("data"));
    assertRefused("cannot use in place");
  }

  @Test
  void membersFormTheClusterThatTheirRestoresName() throws Exception {
    try (ServerProcess a = launchRestored("a");
        ServerProcess b = launchRestored("b");
        ServerProcess c = launchRestored("c")) {
      assertServes("saved", a);
      etcdctl("--endpoints=" + a.endpoint(), "put", "key", "later");
      assertServes("later", b);
      assertServes("later", c);
    }
  }

  private ServerProcess launchRestored(String name) throws Exception {
    Path home = folder.resolve(name);
    String wal = "--wal-dir=" + home.resolve("wal");
    String url = "--initial-advertise-peer-urls=" + peerUrl(name);
    etcdctl(
        "snapshot",
        "restore",
        "saved.db",
        "--data-dir=" + home.resolve("data"),
        "--name=" + name,
        wal,
        url,
        "--initial-cluster=a=%s,b=%s,c=%s".formatted(peerUrl("a"), peerUrl("b"), peerUrl("c")));
    return ServerProcess.launch(home, FreePorts.next(), Map.of(), "--name=" + name, wal, url);
  }

  private String peerUrl(String name) throws Exception {
    return "http://127.0.0.1:"
        + ServerProcess.peerPort(Files.createDirectories(folder.resolve(name)));
  }

  private void assertNoBackup(String reason) {
    for (String source : List.of("data", "data/member/snap/db")) {
      Command restore =
          Command.inThisJvm(
              "snapshot",
              "restore",
              folder.resolve(source),
              "--skip-hash-check",
              "--data-dir=" + folder.resolve("restored"));
      assertEquals(4, restore.exitCode(), restore::toString);
      assertTrue(restore.errors().contains(reason), restore::toString);
    }
  }

  @Test
  void etcdsFilesAreNoBackupAfterAnyStepOfAnAdoption() throws Exception {
    etcdctl("snapshot", "restore", "saved.db", "--data-dir=data");
    Path member = folder.resolve("data/member");
    ServerProcess.start(folder).kill();
    assertNoBackup("placeholder");

    // As after a crash before the placeholder, on a file system without hard links.
    Files.move(member, folder.resolve("first"));
    ServerProcess.start(folder).kill();
    assertNoBackup("placeholder");

    // As after a crash before the move, and as release 0.5 leaves it.
    Files.move(member, folder.resolve("second"));
    Files.move(folder.resolve("data/etcd-before-takeover"), member);
    assertNoBackup("lacks all writes since");
    try (ServerProcess server = ServerProcess.start(folder)) {
      assertServes("saved", server);
    }
    assertNoBackup("placeholder");
  }

  @Test
  void aCopyOfOnlyThePlaceholderStartsNoEmptyMember() throws Exception {
    etcdctl("snapshot", "restore", "saved.db", "--data-dir=home/data");
    Path home = folder.resolve("home");
    ServerProcess.start(home).kill();
    assertTrue(Files.isRegularFile(home.resolve("data/member/snap/db")));
    Files.move(
        home.resolve("data/member"),
        Files.createDirectory(folder.resolve("data")).resolve("member"));
    assertRefused("holds no data");
  }

  @Test
  void anAlarmOfTheSnapshotIsLogged() throws Exception {
    try (Etcd etcd = Etcd.start(Files.createDirectory(folder.resolve("fenced")))) {
      Command fence = Command.inThisJvm("migrate", "--from=" + etcd.endpoint(), "--fence");
      assertEquals(0, fence.exitCode(), fence::toString);
      etcdctl("--endpoints=" + etcd.endpoint(), "snapshot", "save", "fenced.db");
    }
    etcdctl("snapshot", "restore", "fenced.db", "--data-dir=data");
    try (ServerProcess server = ServerProcess.start(folder)) {
      assertTrue(
          server.errors().matches("(?s).*the backup has an alarm.*CORRUPT.*"), server.errors());
    }
  }
}
