package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the audit log's lines for changes of the members that no client has requested. */
final class AuditedMembersIT {
  @TempDir private Path folder;

  /** Both members append to one file, so it does not matter which one leads. */
  private RestServer start(String name, String url, String cluster) throws Exception {
    return RestServer.member(
        folder.resolve(name), url, cluster, "audit-log", folder.resolve("audit.log").toString());
  }

  private List<String> lines(String action) {
    try {
      return Files.readAllLines(folder.resolve("audit.log")).stream()
          .filter(line -> line.contains("\"action\":\"" + action + "\""))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aMemberThatJoinsByItselfHasLines() throws Exception {
    String first = "http://127.0.0.1:" + FreePorts.next();
    String second = "http://127.0.0.1:" + FreePorts.next();
    try (RestServer a = start("a", first, "a=" + first);
        RestServer b = start("b", second, "a=" + first + ",b=" + second)) {
      Await.until("the promotion", () -> !lines("MemberPromote").isEmpty());
      String added = lines("MemberAdd").getLast();
      assertTrue(added.contains("\"address\":\"\"") && added.contains(second), added);
      String id = added.replaceFirst(".*\"member\":\"(\\w+)\".*", "$1");
      assertTrue(lines("MemberPromote").getLast().contains(id));

      b.awaitText("/members", id);
      a.send("DELETE", "/members/" + id);
      Await.until("the removal", () -> !lines("MemberRemove").isEmpty());
    }
    assertEquals(1, lines("MemberRemove").size(), "a client's change has only its own line");
  }
}
