package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with {@code --replica} as the manual starts it, and etcdctl as its client. */
final class ReplicaServerIT {
  private static final String AUTO = "--initial-cluster-state=auto";

  @Test
  void aReplicaThatStartsBeforeItsVoterServesEtcdctl(@TempDir Path temp) throws Exception {
    Etcdctl.assumeInstalled();
    Path ofVoter = Files.createDirectory(temp.resolve("voter"));
    Path ofReplica = Files.createDirectory(temp.resolve("replica"));
    int port = FreePorts.next();
    List<String> manual = commandsOfManual();
    String start =
        manual
            .getFirst()
            .replace("10.0.0.1:2380", "127.0.0.1:" + ServerProcess.peerPort(ofVoter))
            .replace("10.0.0.4:2380", "127.0.0.1:" + ServerProcess.peerPort(ofReplica))
            .replace("10.0.0.4:2379", "127.0.0.1:" + port);
    String path = Command.home().resolve("bin") + ":/usr/bin:/bin";
    try (ServerProcess replica =
            ServerProcess.launch(
                List.of("sh", "-c", "exec " + start), ofReplica, port, Map.of("PATH", path));
        ServerProcess voter = ServerProcess.start(ofVoter, AUTO, "--name=n1")) {
      replica.awaitServing();
      Etcdctl etcdctl = Etcdctl.of(replica);
      assertEquals("OK", etcdctl.run("put", "key", "1"));
      assertEquals("OK", Etcdctl.of(voter).run("put", "key", "2"));
      assertEquals("key\n2", etcdctl.run("get", "key"));
      try (Etcdctl.Session watch = etcdctl.start("watch", "key", "--rev=3")) {
        assertEquals("PUT key 2", watch.next(3));
      }
      String lease = etcdctl.run("lease", "grant", "600").split(" ", -1)[1];
      assertHas("keepalived", etcdctl.run("lease", "keep-alive", "--once", lease));
      assertEquals("locked", etcdctl.run("lock", "name", "echo", "locked"));
      assertEquals(200, status(replica, "/readyz/non_learner"));

      String listed =
          etcdctl
              .run("member", "list")
              .lines()
              .filter(m -> m.contains(" r1,"))
              .findAny()
              .orElse("");
      assertTrue(listed.endsWith("true"), () -> "no learner: " + listed);
      String id = listed.substring(0, listed.indexOf(','));
      assertHas("a replica is never promoted", etcdctl.run("member", "promote", id));
      String[] keep =
          Command.metastore(
              "member",
              "keep",
              "n1",
              "--yes",
              "--command-timeout=2m",
              "--endpoints=" + voter.endpoint());
      assertHas("There is no other member.", Command.run(temp, Map.of(), keep).toString());

      Command status = runInThisJvm(manual.get(1).replace("10.0.0.4:2379", replica.endpoint()));
      assertHas("r1", status.output());

      assertHas("created", etcdctl.run("user", "add", "root:pw"));
      assertHas("created", etcdctl.run("role", "add", "root"));
      assertHas("granted", etcdctl.run("user", "grant-role", "root", "root"));
      assertHas("Enabled", etcdctl.run("auth", "enable"));
      assertEquals("key\n2", etcdctl.run("--user=root:pw", "get", "key"));

      replica.signal("STOP");
      assertEquals("OK", Etcdctl.of(voter).run("--user=root:pw", "put", "key", "3"));
      replica.signal("CONT");
      assertEquals("key\n3", etcdctl.run("--user=root:pw", "get", "key"));

      assertHas("Disabled", etcdctl.run("--user=root:pw", "auth", "disable"));
      Command removal = runInThisJvm(manual.get(2).replace("10.0.0.1:2379", voter.endpoint()));
      assertEquals(0, removal.exitCode(), removal::toString);
      replica.awaitLine("removed");
    }
  }

  private static List<String> commandsOfManual() throws Exception {
    return Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(Programs.CHECKOUT.resolve("docs/replicas.md")))
        .results()
        .map(block -> block.group(1).strip())
        .toList();
  }

  private static Command runInThisJvm(String command) {
    return Command.inThisJvm(Arrays.stream(command.split(" ")).skip(1).toArray());
  }

  private static int status(ServerProcess server, String path) throws Exception {
    URI url = URI.create("http://" + server.endpoint() + path);
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.discarding())
          .statusCode();
    }
  }

  private static void assertHas(String part, String output) {
    assertTrue(output.contains(part), output);
  }
}
