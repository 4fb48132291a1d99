package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

/** Servers and restores on the data directory of a real etcd. */
final class EtcdDataIT {
  @TempDir private Path folder;

  @BeforeEach
  void requireEtcd() {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
  }

  private void etcdctl(String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of("etcdctl"));
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.addAll(List.of(words));
    Command run = Command.run(folder, Map.of(), command.toArray(String[]::new));
    assertEquals(0, run.exitCode(), run::toString);
  }

  /** Writes a key and a lease, and makes etcd save its database. */
  private void fill(Etcd etcd, int revision) throws Exception {
    String endpoint = "--endpoints=" + etcd.endpoint();
    etcdctl(endpoint, "put", "key", "value");
    etcdctl(endpoint, "lease", "grant", "1000");
    etcdctl(endpoint, "compact", "--physical", String.valueOf(revision));
  }

  private String refusal(int exitCode, String... words) throws Exception {
    Command run = Command.run(folder, Map.of(), Command.metastore(words));
    assertEquals(exitCode, run.exitCode(), run::toString);
    return run.errors().strip();
  }

  @Test
  void theCommandInTheRefusalTakesTheDataOver() throws Exception {
    try (Etcd etcd = Etcd.start(folder)) {
      fill(etcd, 2);
    }
    Path data = Files.move(folder.resolve("etcd"), folder.resolve("n1.etcd"));
    Map<String, String> before = Tree.contents(data);
    String clients = "--listen-client-urls=http://127.0.0.1:" + FreePorts.next();
    String peers = "--listen-peer-urls=http://127.0.0.1:" + ServerProcess.peerPort(folder);
    String inPlace = refusal(2, "serve", "--name=n1", clients, peers, "--data-dir=n1.etcd");
    assertTrue(inPlace.contains("metastore snapshot restore "), inPlace);
    String beside = refusal(2, "serve", "--name=n1", clients, peers);
    assertFalse(Files.exists(folder.resolve("n1.metastore")));

    String command = beside.substring(beside.indexOf("metastore snapshot restore "));
    Map<String, String> path = Map.of("PATH", Command.home().resolve("bin") + ":/usr/bin:/bin");
    Command restore = Command.run(folder, path, "sh", "-c", command);

    assertEquals(0, restore.exitCode(), restore::toString);
    assertEquals(before, Tree.contents(data));
    Files.move(folder.resolve("n1.metastore"), folder.resolve("data"));
    try (ServerProcess server = ServerProcess.start(folder, "--name=n1");
        TestClient client = TestClient.of(server)) {
      assertEquals(Optional.of("value"), client.value("key"));
    }
  }

  @Test
  void aRunningEtcdAndADatabaseBehindItsLogAreRefused() throws Exception {
    Path database = folder.resolve("etcd/member/snap/db");
    try (Etcd etcd = Etcd.start(folder)) {
      fill(etcd, 2);
      String running = refusal(4, "snapshot", "restore", "etcd", "--data-dir=data");
      assertTrue(running.contains("running etcd"), running);
    }
    Path older = Files.copy(database, folder.resolve("older"));
    try (Etcd etcd = Etcd.start(folder)) {
      fill(etcd, 3);
    }
    Files.move(older, database, StandardCopyOption.REPLACE_EXISTING);
    String behind = refusal(4, "snapshot", "restore", "etcd", "--data-dir=data");
    assertTrue(behind.contains("WAL has entries"), behind);
    assertFalse(Files.exists(folder.resolve("data")));
  }
}
