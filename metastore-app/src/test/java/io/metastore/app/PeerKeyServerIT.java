package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.Metastore;
import io.metastore.raft.Node;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers whose clients need a password, and whose peer ports have no certificates. */
final class PeerKeyServerIT {
  private static final String CLOSED = "the peer port admits only members that prove";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"builtin", "grpc"})
  void aMemberWithoutItsDiskNeedsThePasswordOfRoot(String name) throws Exception {
    String transport = "--peer-transport=" + name;
    String existing = "--initial-cluster-state=existing";
    try (ServerProcesses members = ServerProcesses.plan(folder, ServerProcesses.THREE)) {
      for (String member : members.names()) {
        members.launch(member, transport, password("right"));
      }
      for (String member : members.names()) {
        members.awaitReady(member);
        members.process(member).awaitLine(CLOSED);
      }
      try (Metastore root = connect(members, "n3")) {
        Await.answer("a write", () -> root.put("secret", "value"));
      }
      members.stop("n3");
      Files.move(members.data("n3"), folder.resolve("lost"));

      members.launch("n3", transport, existing).awaitLine("need a credential");
      members.process("n3").kill();
      members.launch("n3", transport, existing, password("wrong")).awaitLine("has another one");
      assertFalse(Node.hasData(members.data("n3")));

      // The waiting member reads its file again.
      Files.writeString(folder.resolve("wrong"), "right");
      members.process("n3").awaitLine(CLOSED);
      members.awaitReady("n3");
      try (Metastore root = connect(members, "n3")) {
        assertEquals(
            "value", Await.answer("a read", () -> root.get("secret")).orElseThrow().valueText());
      }
    }
  }

  @Test
  void aMemberNamesItsDamagedKeyFileAndRunsWithACopy() throws Exception {
    try (ServerProcesses members = ServerProcesses.plan(folder, ServerProcesses.THREE)) {
      for (String member : members.names()) {
        members.launch(member, password("right"));
      }
      for (String member : members.names()) {
        members.awaitReady(member);
        members.process(member).awaitLine(CLOSED);
      }
      members.stop("n3");
      Path key = Files.writeString(members.data("n3").resolve("peer-key"), "damaged");
      members.launch("n3").awaitLine("peer-key in the data directory is missing or damaged");
      members.process("n3").kill();
      Files.copy(members.data("n1").resolve("peer-key"), key, StandardCopyOption.REPLACE_EXISTING);
      members.launch("n3");
      members.awaitReady("n3");
    }
  }

  private String password(String text) throws IOException {
    return "--initial-root-password-file=" + Files.writeString(folder.resolve(text), text);
  }

  private static Metastore connect(ServerProcesses members, String member) {
    String url = "http://127.0.0.1:" + members.clientPort(member);
    return Metastore.remote(url).asUser("root", "right").connect();
  }
}
