package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts that go wrong in ordinary operation, and what the member then does and says. */
final class StartAdviceIT {
  private static final String FORCE = "--force-new-cluster";
  private static final String AUTO = "--initial-cluster-state=auto";

  @TempDir private Path folder;

  private String passwordFile(String text) throws IOException {
    return "--initial-root-password-file=" + Files.writeString(folder.resolve("password"), text);
  }

  private static boolean hasFounded(ServerProcess server) {
    try {
      return server.errors().contains("only one of a new cluster");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aMissingFounderIsOnlyToBeStarted() throws Exception {
    try (ServerProcesses members = ServerProcesses.plan(folder, ServerProcesses.THREE)) {
      members.launch("n1", AUTO);
      members.launch("n2", AUTO).awaitLine("still waiting for a quorum");
      assertTrue(members.logs().contains("Start the members that do not answer"), members.logs());
      assertFalse(members.logs().contains(FORCE), members.logs());
      members.launch("n3", AUTO);
      members.names().forEach(members::awaitReady);
    }
  }

  @Test
  void aForgottenForceNeverSplitsAClusterOfThree() throws Exception {
    try (ServerProcesses members = ServerProcesses.plan(folder, List.of("n1"))) {
      members.launch("n1", AUTO);
      members.awaitReady("n1");
      members.stop("n1");
      members.launch("n1", AUTO, FORCE).awaitServing();
      for (int size = 2; size <= 3; size++) {
        members.list(ServerProcesses.THREE.subList(0, size));
        members.launch("n" + size, AUTO);
        members.awaitReady("n" + size);
      }
      members.stop("n1");
      members.launch("n1", AUTO, FORCE);
      members.awaitReady("n1");
      assertFalse(members.process("n1").errors().contains("only one of a new cluster"));

      for (String name : members.names()) {
        members.process(name).kill();
      }
      ServerProcess alone = members.launch("n1", AUTO, FORCE);
      alone.awaitLine("after you have run: ");
      assertEquals(7, alone.exitCode());

      String step = alone.errors().split("after you have run: ", -1)[1].strip();
      assertEquals(0, Command.run(folder, Map.of(), "sh", "-c", step).exitCode());
      members.launch("n1", AUTO, FORCE);
      members.awaitReady("n1");
    }
  }

  @Test
  void aForgottenForceFoundsNoClusterBesideAPartnerThatWasForced() throws Exception {
    try (ServerProcesses members = ServerProcesses.plan(folder, List.of("n1"))) {
      members.launch("n1", AUTO);
      members.awaitReady("n1");
      members.stop("n1");
      members.launch("n1", AUTO, FORCE).awaitServing();
      members.list(List.of("n1", "n2"));
      members.launch("n2", AUTO);
      members.awaitReady("n2");
      members.process("n1").kill();
      members.process("n2").kill();
      members.launch("n2", AUTO, FORCE);
      members.awaitReady("n2");

      ServerProcess late = members.launch("n1", AUTO, FORCE);

      Await.until("n1 ends or founds a cluster", () -> !late.isAlive() || hasFounded(late));
      assertFalse(hasFounded(late), late.errors());
      assertEquals(7, late.exitCode(), late.errors());
    }
  }

  @Test
  void aDeletedPasswordFileStopsFoundersAndMakesAReplacementWait() throws Exception {
    String file = passwordFile("secret\n");
    Path aside = Files.move(folder.resolve("password"), folder.resolve("aside"));
    try (ServerProcesses members = ServerProcesses.plan(folder, List.of("n1", "n2"))) {
      members.launch("n1", AUTO, file);
      members.launch("n2", AUTO, file);
      Await.until("a founder ends", () -> members.running().size() < 2);
      for (String name : members.names()) {
        boolean ended = !members.process(name).isAlive();
        members.process(name).kill();
        assertTrue(!ended || members.process(name).exitCode() == 2, members.logs());
      }

      Files.move(aside, folder.resolve("password"));
      members.launch("n1", AUTO, file);
      members.launch("n2", AUTO, file);
      members.names().forEach(members::awaitReady);
      members.process("n1").awaitLine("admits only members that prove");
      Files.move(folder.resolve("password"), aside);
      members.process("n2").kill();
      Files.move(members.data("n2"), folder.resolve("lost"));

      members.launch("n2", AUTO, file).awaitLine("need a credential");
      Files.move(aside, folder.resolve("password"));
      members.awaitReady("n2");
      assertEquals(401, TestServer.http(members.clientPort("n2"), "GET", "/kv/key").status());
    }
  }

  @Test
  void aSecretThatIsNotRootsPasswordIsReported() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder, passwordFile("first\n"))) {
      server.awaitLine("ready to serve client requests");
      server.terminate();
      server.exitCode();
      assertFalse(server.errors().contains("initial-root-password-file"), server.errors());
    }
    try (ServerProcess server = ServerProcess.start(folder, passwordFile("second\n"))) {
      server.awaitLine("root has another password than the one in initial-root-password-file");
      assertFalse(server.errors().contains("second"), server.errors());
    }
  }

  @Test
  void aFileWithACommentStopsANewMemberButNoneThatHasUsers() throws Exception {
    String comment = "# of root\ngeheim\n";
    try (ServerProcess server =
        ServerProcess.launch(folder, FreePorts.next(), Map.of(), passwordFile(comment))) {
      server.awaitLine("has several lines");
      assertEquals(2, server.exitCode());
    }
    try (ServerProcess server = ServerProcess.start(folder, passwordFile("geheim\n"))) {
      server.awaitLine("ready to serve client requests");
    }
    try (ServerProcess server = ServerProcess.start(folder, passwordFile(comment))) {
      server.awaitLine("ready to serve client requests");
      server.awaitLine("has several lines");
      assertFalse(server.errors().contains("geheim"), server.errors());
    }
  }

  @Test
  void strayCharactersStartNoEmptyStoreBesideTheData() throws Exception {
    ServerProcess.start(folder).kill();
    try (ServerProcess server =
        ServerProcess.launch(folder, FreePorts.next(), Map.of(), "--data-dir=data # on the SSD")) {
      server.awaitLine("this member would begin empty");
      assertEquals(2, server.exitCode());
    }
    assertFalse(Files.exists(folder.resolve("data # on the SSD")));
  }
}
