package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The folder {@code member} between starts under the name etcd and MetaStore's commands. */
final class MemberFolderIT {
  private static final String REVIVE = "To start the old member again, run: ";

  @TempDir private Path folder;

  private ServerProcess launch(String... flags) throws IOException {
    return ServerProcess.launchAsEtcd(Command.home(), folder, FreePorts.next(), flags);
  }

  /** Starts a server under the name etcd, checks the key, and gives it the next value. */
  private void serve(String expected, String next, String... flags) throws Exception {
    try (ServerProcess server = launch(flags);
        TestClient client = TestClient.of(server)) {
      server.awaitLine("SERVING");
      assertEquals(expected, client.value("key").orElse("none"));
      client.put("key", next);
      server.terminate();
      assertEquals(0, server.exitCode());
    }
  }

  /** Returns the log of a start that is refused, and changes nothing. */
  private String refusal(String... flags) throws Exception {
    Map<String, String> before = Tree.contents(folder.resolve("data"));
    try (ServerProcess server = launch(flags)) {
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

  /** Makes a member that has its files beside the folder, and gives the key the value 1. */
  private void beginUnderOurName(String... flags) throws Exception {
    try (ServerProcess server =
            ServerProcess.launchRelease(Command.home(), folder, FreePorts.next(), flags);
        TestClient client = TestClient.of(server)) {
      server.awaitServing();
      client.put("key", "1");
      server.terminate();
      assertEquals(0, server.exitCode());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--storage=rocksdb", "--storage=memory", "--wal-dir=wal"})
  void aMemberBesideAnEmptiedFolderIsNotRevived(String flag) throws Exception {
    beginUnderOurName(flag);
    // What `rm -r data/member/*` leaves of a directory of 0.7.0.
    shell("mkdir data/member");
    revive(refusal(flag));
    serve("1", "2", flag);

    shell("mv data/member away; cp -a data copy; rm -r data; mv copy data");
    assertTrue(refusal(flag).contains("the folder member is gone"));
    shell("mv away data/member");
    serve("2", "3", flag);
  }

  @Test
  void aDirectoryThatNeverHadTheFolderOpens() throws Exception {
    beginUnderOurName();
    // As a script does that tests whether it may write.
    shell("touch data/probe; rm data/probe");
    serve("1", "2");
  }

  @Test
  void aMemberInTheFolderThatLacksItsPlaceholderCanBeRevived() throws Exception {
    serve("none", "1");
    assertEquals("700 member", shell("echo $(stat -c %a data) $(ls -A data)"));
    shell("rm -r data/member/snap");
    revive(refusal());
    serve("1", "2");
  }

  @Test
  void ourCommandsFindTheMemberAndARestoreMovesIntoTheFolder() throws Exception {
    serve("none", "1");
    try (ServerProcess server = ServerProcess.start(folder);
        TestClient client = TestClient.of(server)) {
      assertEquals(Optional.of("1"), client.value("key"));
    }
    String restore =
        "\"$0\" snapshot restore saved --data-dir=data --initial-advertise-peer-urls=http://127.0.0.1:"
            + ServerProcess.peerPort(folder);
    shell("\"$0\" snapshot save saved --data-dir=data; if " + restore + "; then exit 1; fi");

    shell("rm -r data/member; " + restore + " --wal-dir=wal");
    serve("1", "2", "--wal-dir=wal");
    assertEquals("member", shell("ls -A data"));

    // As after a crash during that move.
    shell(
        "rm -r data; "
            + restore
            + "; mkdir data/member.new; mv data/identity data/store data/member.new");
    serve("1", "2");
    assertEquals("member", shell("ls -A data"));
  }

  @Test
  void aPartOfTheFolderStartsNoEmptyMember() throws Exception {
    serve("none", "1");
    shell("mv data/member kept; mkdir data/member; cp -r kept/snap data/member");

    assertTrue(refusal().contains("holds no data"));
    try (ServerProcess server = ServerProcess.launch(folder, FreePorts.next(), Map.of())) {
      server.awaitLine("holds no data");
    }
  }

  @Test
  void anAdoptionKeepsALogInEtcdsPlaceAndNoticesOtherDataOfEtcd() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    serve("none", "1");
    shell(
        "\"$0\" snapshot save saved --format=etcd --data-dir=data; rm -r data;"
            + " etcdctl snapshot restore saved --data-dir=data; cp data/member/snap/db db");
    serve("1", "2", "--wal-dir=data/member/wal");
    serve("2", "3", "--wal-dir=data/member/wal");
    assertEquals("member", shell("cmp db data/member/etcd-before-takeover/snap/db; ls -A data"));

    shell("cp db data/member/snap/db");
    assertTrue(refusal().contains("other data of etcd"));
  }
}
