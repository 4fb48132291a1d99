package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server's user, root and a stranger use the same files. The users are only numbers. */
final class FileOwnersIT {
  private static final String SERVICE = "setpriv --reuid=4711 --regid=4711 --groups=4713 ";
  private static final String STRANGER = "setpriv --reuid=4712 --regid=4712 --clear-groups ";
  private static final String IN_GROUP = "setpriv --reuid=4712 --regid=4712 --groups=4713 ";
  private static final String SECRET = "correct-horse";
  private static final String OPEN = "is open to all users";

  @TempDir private Path folder;
  private String metastore = "";

  @BeforeEach
  void reachTheDistribution() throws Exception {
    assumeTrue(shell(SERVICE + "true").exitCode() == 0, "needs root");
    succeed("chmod 755 .");
    metastore = Command.home().resolve("bin/metastore").toString();
    if (shell(SERVICE + "test -r \"$0\"").exitCode() != 0) {
      succeed("cp -a \"${0%/bin/*}\" distribution && chmod -R a+rX distribution");
      metastore = folder.resolve("distribution/bin/metastore").toString();
    }
  }

  /** In the script, {@code $0} is the command {@code metastore}. */
  private Command shell(String script) throws Exception {
    return Command.run(folder, Map.of(), "sh", "-c", script, metastore);
  }

  private String succeed(String script) throws Exception {
    Command command = shell(script);
    assertEquals(0, command.exitCode(), command::toString);
    return command.output();
  }

  private ServerProcess launch(String user, String umask, String... flags) throws Exception {
    String script = "umask " + umask + " && exec " + user + "\"$0\" serve \"$@\"";
    return ServerProcess.launch(
        List.of("sh", "-c", script, metastore), Map.of(), folder, FreePorts.next(), flags);
  }

  /** Writes the secret, and returns the log. */
  private String serve(String user, String umask, String... flags) throws Exception {
    try (ServerProcess server = launch(user, umask, flags)) {
      server.awaitServing();
      try (TestClient client = TestClient.of(server)) {
        client.put("password", SECRET);
      }
      server.terminate();
      assertEquals(0, server.exitCode());
      return server.errors();
    }
  }

  private String readable(String user) throws Exception {
    return shell(user + "grep -rls " + SECRET + " data wal").output();
  }

  private void runAdvice(String errors, String lead) throws Exception {
    assertTrue(errors.contains(lead), errors);
    succeed(errors.substring(errors.indexOf(lead) + lead.length()).lines().findFirst().orElse(""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void onlyTheGroupOfAVolumeReadsItsFiles(String engine) throws Exception {
    succeed("install -d -m 2775 -g 4713 data wal");
    String log = serve(SERVICE, "000", "--storage=" + engine, "--wal-dir=wal");
    assertFalse(log.contains(OPEN), log);
    assertEquals("", shell(STRANGER + "find data wal -type f -readable").output());
    assertTrue(readable(IN_GROUP).contains("wal/"));
    assertEquals("", shell(IN_GROUP + "find data wal ! -readable").output());
  }

  @Test
  void aStartClosesOpenFolders() throws Exception {
    succeed("install -d -o 4711 data wal");
    serve(SERVICE, "022", "--wal-dir=wal");
    assertEquals("", readable(STRANGER));
    succeed("chmod -R a+rX data wal");
    assertTrue(readable(STRANGER).contains("wal/"));
    assertFalse(serve(SERVICE, "022").contains(OPEN));
    assertEquals("", readable(STRANGER));
  }

  @Test
  void rootLeavesFilesThatTheServersUserCanUse() throws Exception {
    succeed("chown 4711 .");
    serve(SERVICE, "022");
    serve("", "077", "--force-new-cluster");
    succeed("umask 077 && \"$0\" snapshot save saved --data-dir=data");
    assertEquals("", succeed("find data ! -user 4711"));

    succeed(
        "rm -r data && umask 077 && \"$0\" snapshot restore saved --data-dir=data --wal-dir=a/wal"
            + " --initial-advertise-peer-urls=http://127.0.0.1:"
            + ServerProcess.peerPort(folder));
    assertEquals("", succeed("find data a ! -user 4711"));
    serve(SERVICE, "022", "--wal-dir=a/wal");
  }

  @Test
  void rootsFirstStartUnderTheNameEtcdLeavesAllToTheDirectorysUser() throws Exception {
    succeed("install -d -o 4711 data logs");
    try (ServerProcess server =
        ServerProcess.launchAsEtcd(
            folder,
            FreePorts.next(),
            "--auto-tls",
            "--listen-metrics-urls=https://127.0.0.1:" + FreePorts.next(),
            "--enable-log-rotation",
            "--log-outputs=stderr,logs/etcd/etcd.log")) {
      server.awaitLine("SERVING");
      server.terminate();
      assertEquals(0, server.exitCode());
    }
    assertEquals(
        "", succeed("ls data/fixtures data/member/identity >&2 && find data logs ! -user 4711"));
  }

  @Test
  void aCopyForAnotherUserNeedsNothingOfItsClosedOriginal() throws Exception {
    succeed("mkdir original && ln -s original data");
    serve("", "022", "--wal-dir=data/wal");
    succeed("rm data && cp -a original data && chown -R 4711 data");
    serve(SERVICE, "022");
    assertTrue(
        folder.resolve("data/log").toRealPath().startsWith(folder.resolve("data").toRealPath()));
  }

  @Test
  void aMemberWithAReadOnlyLogAndAMountedStoreCanBeSaved() throws Exception {
    succeed("chown 4711 .");
    serve(SERVICE, "022", "--wal-dir=wal");
    succeed("mkdir -m 700 data/store/lost+found");
    succeed(SERVICE + "\"$0\" snapshot save saved --data-dir=data");
    succeed("chmod -R a-w wal");
    succeed(SERVICE + "\"$0\" snapshot save salvaged --data-dir=data --salvage");
  }

  @Test
  void filesOfAnotherUserAreNamedWithTheCommandThatMendsThem() throws Exception {
    succeed("chown 4711 .");
    serve(SERVICE, "022", "--wal-dir=wal");
    for (String path : List.of("data", "data/store", "data/log-mark", "wal")) {
      succeed("chown -R root " + path);
      try (ServerProcess refused = launch(SERVICE, "022")) {
        assertEquals(2, refused.exitCode(), refused.errors());
        assertTrue(refused.errors().contains(path + " belongs to the user root"), refused.errors());
        runAdvice(refused.errors(), "run as root: ");
      }
      assertEquals("", succeed("find data wal ! -user 4711"));
    }
    assertFalse(Files.exists(folder.resolve("data/damaged-store")));
    serve(SERVICE, "022");
  }
}
