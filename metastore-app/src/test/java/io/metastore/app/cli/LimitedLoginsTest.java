package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Metastore;
import io.metastore.app.cli.ClientCall.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client with an odd password, or with few rights. */
final class LimitedLoginsTest {
  @TempDir private Path folder;

  @Test
  @Tag("long")
  void aSpaceAfterThePasswordIsSentAndARefusedLoginNamesIt() throws Exception {
    String file = Files.writeString(folder.resolve("password"), "pw \n").toString();
    List<String> commands =
        List.of(
            "get /a",
            "status",
            "events",
            "top --count 1",
            "snapshot save -",
            "upgrade status",
            "migrate --unfence",
            "bench put");
    try (SecuredServer server = new SecuredServer(folder)) {
      String login = " --user root --endpoints " + server.url() + " --password-file";
      for (String command : commands) {
        Ended refused = new ClientCall(server.url(), folder).run(command + login, file);
        assertNotEquals(0, refused.exitCode(), command);
        assertTrue(refused.err().contains("a space before or after"), command + refused.err());
        // Ends the run of failures, after which a server would delay the logins.
        server.root("auth status");
      }

      try (Metastore root = Metastore.remote(server.url()).asUser("root", "pw").connect()) {
        root.admin().access().changePassword("root", "pw ");
      }
      Ended accepted = new ClientCall(server.url(), folder).run("ls" + login, file);
      assertEquals(new Ended(0, Bytes.EMPTY, ""), accepted);
    }
  }

  @Test
  void aUserWhoMayNotReadKeepsLeasesAndCreatesKeys() throws Exception {
    try (SecuredServer server = new SecuredServer(folder)) {
      server.addTeam("writer");
      server.root("role grant writer write /w/ --prefix");
      String lease = server.root("lease grant 1h").strip();
      server.root("put /w/a 0 --lease " + lease);
      server.root("put /foreign 0 --lease " + lease);

      server.as("writer").run("put /w/a 1").ok();
      server.as("writer").run("put /w/b 1").ok();
      server.as("writer").input(Bytes.of("/w/a: 2\n/w/c: 2\n")).run("import -").ok();

      assertEquals("2", server.root("get /w/a"));
      server.root("lease revoke " + lease);
      assertEquals("/w/b\u00001\u0000/w/c\u00002\u0000", server.root("get -p /w/ -0"));
    }
  }
}
