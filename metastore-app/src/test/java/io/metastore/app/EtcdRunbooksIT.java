package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Steps of runbooks and clients for etcd. They have the same results with etcd and bin/etcd. */
@ParameterizedClass
@ValueSource(strings = {"etcd", "metastore"})
final class EtcdRunbooksIT {
  private static final String CONFIRM = "after you have run: ";

  @Parameter private String product = "";
  @TempDir private Path folder;
  private ServerProcesses members;

  @BeforeEach
  void plan() {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    Etcdctl.assumeInstalled();
    members = ServerProcesses.plan(folder, List.of("n1"));
  }

  @AfterEach
  void stop() {
    members.close();
  }

  private void launch(String name, String... flags) throws IOException {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--initial-advertise-peer-urls=" + members.peerUrl(name));
    ServerProcesses.Launcher launcher =
        product.equals("etcd") ? ServerProcess::launchEtcd : ServerProcess::launchAsEtcd;
    members.launch(name, launcher, all.toArray(String[]::new));
  }

  /** Repeats a command of etcdctl until its output has a text, and returns that output. */
  private String await(String name, String text, String... command) throws Exception {
    long end = System.nanoTime() + ServerProcess.DEADLINE_SECONDS * 1_000_000_000L;
    while (true) {
      assertTrue(members.process(name).isAlive() && System.nanoTime() - end < 0, members.logs());
      String output = Command.run(folder, Map.of(), etcdctl(name, command)).output();
      if (output.contains(text)) {
        return output;
      }
    }
  }

  private String[] etcdctl(String name, String... command) {
    List<String> words =
        new ArrayList<>(List.of("etcdctl", "--endpoints=127.0.0.1:" + members.clientPort(name)));
    words.addAll(List.of(command));
    return words.toArray(String[]::new);
  }

  private void put(String name, String value) throws Exception {
    await(name, "OK", "put", "key", value);
  }

  private void assertValue(String expected, String name) throws Exception {
    await(name, "revision", "get", "key", "--write-out=json");
    try (TestClient client = TestClient.of(members.process(name))) {
      assertEquals(expected, client.value("key").orElse("none"));
    }
  }

  private void shell(String script) throws Exception {
    Command run = Command.run(folder, Map.of(), "sh", "-euc", script);
    assertEquals(0, run.exitCode(), run::toString);
  }

  private void restore(String directory) throws Exception {
    shell(
        "etcdctl snapshot restore saved.db --data-dir=%s --name=n1 --initial-cluster=n1=%s --initial-advertise-peer-urls=%<s --initial-cluster-token=restored"
            .formatted(directory, members.peerUrl("n1")));
  }

  private void add(String name) throws Exception {
    // The list also shows an addition whose answer was lost.
    while (!await("n1", "n1", "member", "list").contains(members.peerUrl(name))) {
      Command.run(
          folder,
          Map.of(),
          etcdctl("n1", "member", "add", name, "--peer-urls=" + members.peerUrl(name)));
    }
    launch(name, "--initial-cluster-state=existing");
  }

  @Test
  void membersWhoseFolderIsDeletedJoinTheRestoredCluster() throws Exception {
    members.list(ServerProcesses.THREE);
    for (String name : members.names()) {
      launch(name);
    }
    put("n2", "first");
    put("n3", "second");
    put("n1", "good");
    await("n1", "saved", "snapshot", "save", "saved.db");
    put("n1", "mistake");
    for (String name : members.names()) {
      members.process(name).kill();
    }
    shell("rm -r n1/data n2/data/member n3/data/member/*");
    restore("n1/data");
    members.list(List.of("n1"));
    launch("n1");

    members.list(List.of("n1", "n2"));
    add("n2");
    assertValue("good", "n2");
    members.list(ServerProcesses.THREE);
    add("n3");
    assertValue("good", "n3");
  }

  private void restartAfter(String script, String expected) throws Exception {
    members.process("n1").kill();
    shell(script);
    launch("n1");
    assertValue(expected, "n1");
  }

  @Test
  void theFolderIsTheMember() throws Exception {
    launch("n1");
    put("n1", "first");
    await("n1", "saved", "snapshot", "save", "saved.db");
    put("n1", "second");

    restartAfter(
        "cp -r n1/data/member copy; rm -r n1/data; mkdir n1/data; mv copy n1/data/member",
        "second");
    restartAfter("mv n1/data/member n1/data/member.old", "none");
    restartAfter("rm -r n1/data/member; mv n1/data/member.old n1/data/member", "second");
    restore("restored");
    restartAfter("mv n1/data/member kept; mv restored/member n1/data", "first");
    put("n1", "third");
    restartAfter("tar -C n1/data -cf copy.tar member; rm -r n1/data/member; rmdir n1/data", "none");
    restartAfter("rm -r n1/data/member; tar -C n1/data -xf copy.tar", "third");
    restartAfter("rm -r n1/data/member; mv kept n1/data/member", "second");
  }

  @Test
  void theSurvivorOfTwoIsForcedAtEachLoss() throws Exception {
    members.list(List.of("n1", "n2"));
    launch("n1");
    launch("n2");
    for (String loss : List.of("first", "second")) {
      put("n2", "before the " + loss);
      if (product.equals("etcd")) {
        // Its recovery drops what follows the commit index on its disk, which lags by one write.
        put("n2", "before the " + loss);
      }
      assertValue("before the " + loss, "n1");
      members.process("n2").kill();
      members.process("n1").kill();
      shell("rm -r n2/data");
      launch("n1", "--force-new-cluster");
      if (product.equals("metastore") && loss.equals("second")) {
        // Unlike etcd, it asks for a confirmation, because the flag may have been forgotten.
        ServerProcess asking = members.process("n1");
        asking.awaitLine(CONFIRM);
        assertEquals(7, asking.exitCode());
        shell(asking.errors().split(CONFIRM, -1)[1].split("\"", -1)[0]);
        launch("n1", "--force-new-cluster");
      }
      assertValue("before the " + loss, "n1");
      put("n1", "alone");
      add("n2");
    }
    assertValue("alone", "n2");
  }

  @Test
  void aListOfKeysHasTheirLeases() throws Exception {
    launch("n1");
    String lease = await("n1", "granted", "lease", "grant", "900").split(" ", -1)[1];
    await("n1", "OK", "put", "/locks/1", "held", "--lease=" + lease);

    String list = await("n1", "kvs", "get", "/", "--prefix", "--keys-only", "--write-out=json");

    assertTrue(list.contains("\"lease\":" + Long.parseLong(lease, 16)), list);
  }

  @Test
  void aLargeMessageOfAWatchIsOneFrameAlsoBetweenPings() throws Exception {
    launch("n1");
    put("n1", "ready");
    try (TestClient client = TestClient.of(members.process("n1"));
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), members.clientPort("n1"))) {
      for (int i = 0; i < 6; i++) {
        client.put("/" + i, "v".repeat(1_000_000));
      }
      socket.setSoTimeout(Math.toIntExact(ServerProcess.DEADLINE_SECONDS * 1000));
      DataInputStream in = new DataInputStream(socket.getInputStream());
      OutputStream out = socket.getOutputStream();
      send(
          out,
          """
          GET /v3/watch HTTP/1.1\r
          host: 127.0.0.1\r
          connection: upgrade\r
          upgrade: websocket\r
          sec-websocket-version: 13\r
          sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r
          \r
          """);
      for (int last = 0; last != 0x0d0a0d0a; ) {
        last = (last << 8) | in.readUnsignedByte();
      }
      String watch =
          "{\"create_request\":{\"key\":\"Lw==\",\"range_end\":\"MA==\",\"prev_kv\":true}}";
      send(out, "\u0081" + (char) (0x80 | watch.length()) + "\0\0\0\0" + watch);
      assertTrue(nextText(in, out).contains("created"));

      assertEquals("6", Etcdctl.of(members.process("n1")).run("del", "/", "--prefix"));

      String events = nextText(in, out);
      assertEquals(6, events.split("DELETE", -1).length - 1);
      assertTrue(events.length() > 8_000_000 && events.strip().endsWith("}]}}"));
      client.put("/last", "v");
      assertTrue(nextText(in, out).startsWith("{\"result\""));
    }
  }

  private static void send(OutputStream out, String bytes) throws IOException {
    out.write(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Reads a whole message in one frame. Sends a ping after its header, and passes over pongs. */
  private static String nextText(DataInputStream in, OutputStream out) throws IOException {
    int type = in.readUnsignedByte();
    int small = in.readUnsignedByte();
    long length = small < 126 ? small : small == 126 ? in.readUnsignedShort() : in.readLong();
    if (type == 0x8a) {
      in.skipNBytes(length);
      return nextText(in, out);
    }
    assertEquals(0x81, type, "the type of a final text frame");
    send(out, "\u0089\u0080\0\0\0\0");
    return new String(in.readNBytes(Math.toIntExact(length)), StandardCharsets.UTF_8);
  }
}
