package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Etcd;
import io.metastore.testkit.Installed;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The folder {@code member} between this build, the previous release, and MetaStore's commands. */
final class MemberFolderIT {
  private static final String REVIVE = "To start the old member again, run: ";

  @TempDir private Path folder;

  private ServerProcess launch(Path release, String... flags) throws IOException {
    return ServerProcess.launchAsEtcd(release, folder, FreePorts.next(), flags);
  }

  /** Starts a release under the name etcd, checks the key, and gives it the next value. */
  private void serve(Path release, String expected, String next, String... flags) throws Exception {
    try (ServerProcess server = launch(release, flags);
        TestClient client = TestClient.of(server)) {
      server.awaitLine("SERVING");
      assertEquals(expected, client.value("key").orElse("none"));
      client.put("key", next);
      server.terminate();
      assertEquals(0, server.exitCode());
    }
  }

  /** Returns the log of a start that is refused, and changes nothing. */
  private String refusal(Path release, String... flags) throws Exception {
    Map<String, String> before = Tree.contents(folder.resolve("data"));
    try (ServerProcess server = launch(release, flags)) {
      server.awaitLine("\"fatal\"");
      assertEquals(2, server.exitCode(), server.errors());
      assertEquals(before, Tree.contents(folder.resolve("data")));
      return server.errors();
    }
  }

  private void revive(String refusal) throws Exception {
    assertTrue(refusal.contains(REVIVE), refusal);
    shell(refusal.split(REVIVE, -1)[1].split("\"", -1)[0]);
  }

  /** In the script, {@code $0} is the command {@code metastore}. */
  private String shell(String script) throws Exception {
    Command run = Command.run(folder, Map.of(), "sh", "-euc", script, Command.metastore()[0]);
    assertEquals(0, run.exitCode(), run::toString);
    return run.output().strip();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--storage=rocksdb", "--storage=memory", "--wal-dir=wal"})
  @Tag("compatibility")
  void anEarlierDirectoryRollsBackAndIsNotRevived(String flag) throws Exception {
    Path previous = Releases.require("0.7.0");
    serve(previous, "none", "1", flag);
    // This build has not seen the directory yet.
    shell("rm -r data/member/*");
    revive(refusal(Command.home(), flag));
    serve(Command.home(), "1", "2", flag);
    serve(previous, "2", "3", flag);

    shell("mv data/member away; cp -a data copy; rm -r data; mv copy data");
    assertTrue(refusal(Command.home(), flag).contains("the folder member is gone"));
    shell("mv away data/member");
    serve(Command.home(), "3", "4", flag);
  }

  @Test
  @Tag("compatibility")
  void aDirectoryThatNeverHadTheFolderOpens() throws Exception {
    Path previous = Releases.require("0.7.0");
    try (ServerProcess server = ServerProcess.launchRelease(previous, folder, FreePorts.next());
        TestClient client = TestClient.of(server)) {
      server.awaitServing();
      client.put("key", "1");
      server.terminate();
      assertEquals(0, server.exitCode());
    }
    // As a script does that tests whether it may write.
    shell("touch data/probe; rm data/probe");
    serve(Command.home(), "1", "2");
    serve(previous, "2", "3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--storage=rocksdb", "--wal-dir=wal"})
  @Tag("compatibility")
  void earlierReleasesRefuseANewMemberUntilTheManualsStep(String flag) throws Exception {
    Path previous = Releases.require("0.7.0");
    // A cluster that this build has founded could not be rolled back at all.
    serve(previous, "none", "0");
    shell(
        "%s snapshot save saved --data-dir=data; rm -r data; %<s snapshot restore saved --data-dir=data %s --initial-advertise-peer-urls=http://127.0.0.1:%s"
            .formatted(previous.resolve("bin/metastore"), flag, ServerProcess.peerPort(folder)));
    serve(Command.home(), "0", "1", flag);
    assertEquals("700 member", shell("echo $(stat -c %a data) $(ls -A data)"));

    assertFalse(refusal(previous, flag).contains("delete"));
    refusal(Releases.require("0.6.0"), flag);
    // As after a kill during the first start.
    shell("mv data/member/snap snap");
    refusal(previous, flag);
    revive(refusal(Command.home(), flag));
    serve(Command.home(), "1", "2", flag);

    shell(
        ManualPage.blocks("upgrading.md", "Members that began under the name etcd")
            .getFirst()
            .replace("/var/lib/etcd/default", "data"));
    serve(previous, "2", "3", flag);
    serve(Command.home(), "3", "4", flag);
  }

  @Test
  void ourCommandsFindTheMemberAndARestoreMovesIntoTheFolder() throws Exception {
    serve(Command.home(), "none", "1");
    try (ServerProcess server = ServerProcess.start(folder);
        TestClient client = TestClient.of(server)) {
      assertEquals(Optional.of("1"), client.value("key"));
    }
    String restore =
        "\"$0\" snapshot restore saved --data-dir=data --initial-advertise-peer-urls=http://127.0.0.1:"
            + ServerProcess.peerPort(folder);
    shell("\"$0\" snapshot save saved --data-dir=data; if " + restore + "; then exit 1; fi");

    shell("rm -r data/member; " + restore + " --wal-dir=wal");
    serve(Command.home(), "1", "2", "--wal-dir=wal");
    assertEquals("member", shell("ls -A data"));

    // As after a crash during that move.
    shell(
        "rm -r data; "
            + restore
            + "; mkdir data/member.new; mv data/identity data/store data/member.new");
    serve(Command.home(), "1", "2");
    assertEquals("member", shell("ls -A data"));
  }

  @Test
  void aPartOfTheFolderStartsNoEmptyMember() throws Exception {
    serve(Command.home(), "none", "1");
    shell("mv data/member kept; mkdir data/member; cp -r kept/snap data/member");

    assertTrue(refusal(Command.home()).contains("holds no data"));
    try (ServerProcess server = ServerProcess.launch(folder, FreePorts.next(), Map.of())) {
      server.awaitLine("holds no data");
    }
  }

  @Test
  void aTakeoverKeepsALogInEtcdsPlaceAndNoticesOtherDataOfEtcd() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    serve(Command.home(), "none", "1");
    shell(
        "\"$0\" snapshot save saved --format=etcd --data-dir=data; rm -r data;"
            + " etcdctl snapshot restore saved --data-dir=data; cp data/member/snap/db db");
    serve(Command.home(), "1", "2", "--wal-dir=data/member/wal");
    serve(Command.home(), "2", "3", "--wal-dir=data/member/wal");
    assertEquals("member", shell("cmp db data/member/etcd-before-takeover/snap/db; ls -A data"));

    shell("cp db data/member/snap/db");
    assertTrue(refusal(Command.home()).contains("other data of etcd"));
  }
}
