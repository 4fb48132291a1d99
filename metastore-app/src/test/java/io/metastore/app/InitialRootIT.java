package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.core.task.TaskScope;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The setting {@code initial-root-password-file}, on servers of the distribution. */
final class InitialRootIT {
  private static final List<String> STEPS =
      List.of("UserAdd", "RoleAdd", "UserGrantRole", "AuthEnable");

  private final Queue<String> served = new ConcurrentLinkedQueue<>();
  private final AtomicInteger refused = new AtomicInteger();
  @TempDir private Path folder;

  @Test
  void foundersThatAreKilledAtEachStepServeNoAnonymousCall() throws Exception {
    Files.writeString(folder.resolve("password"), "secret\n");
    try (ServerProcesses members = ServerProcesses.plan(folder, ServerProcesses.THREE)) {
      try (TaskScope callers = TaskScope.openIndependent("anonymous")) {
        for (String name : members.names()) {
          int port = members.clientPort(name);
          AnonymousCalls.paths().forEach(path -> callAgainAndAgain(callers, port, path));
        }
        launchAll(members);
        members.process("n1").awaitServing();
        for (String step : STEPS) {
          killAll(members);
          launchAll(members);
          awaitStep(members, step);
        }
        killAll(members);
        launchAll(members);
        members.names().forEach(members::awaitReady);
        int before = refused.get();
        Await.until("calls are refused for the lack of a user", () -> refused.get() > before + 50);
      }

      assertEquals(List.of(), List.copyOf(served), members.logs());
      for (String name : members.names()) {
        String url = "http://127.0.0.1:" + members.clientPort(name);
        try (Metastore root = Metastore.remote(url).asUser("root", "secret").connect()) {
          assertEquals(List.of("root"), Await.answer("users", root.admin().access()::users));
        }
      }
    }
  }

  private void callAgainAndAgain(TaskScope callers, int port, String path) {
    callers.forkEvery(
        path,
        Duration.ofMillis(50),
        () -> {
          int status = AnonymousCalls.status(port, path);
          if (status == 200) {
            served.add(path);
          } else if (status == 400) {
            refused.incrementAndGet();
          }
        });
  }

  private void launchAll(ServerProcesses members) throws IOException {
    for (String name : members.names()) {
      members.launch(
          name,
          "--initial-root-password-file=" + folder.resolve("password"),
          "--audit-log=/dev/stdout",
          "--bcrypt-cost=4");
    }
  }

  private static void killAll(ServerProcesses members) throws InterruptedException {
    for (String name : members.names()) {
      members.process(name).kill();
    }
  }

  /** Waits until a member has taken a step, or has found that all steps are done. */
  private static void awaitStep(ServerProcesses members, String step) throws Exception {
    Pattern sign = Pattern.compile("\"action\":\"" + step + "\",\"[^\n]*\"ok\"|\"denied\"");
    long deadline = System.nanoTime() + Duration.ofMinutes(5).toNanos();
    while (true) {
      for (String name : members.names()) {
        if (sign.matcher(members.process(name).output()).find()) {
          return;
        }
      }
      assertTrue(System.nanoTime() - deadline < 0, step);
      // Shorter than the pause of Await, because the next step follows within milliseconds.
      TaskScope.pause(Duration.ofMillis(1).toNanos());
    }
  }

  @Test
  void theCommandsOfTheGuideNeedOnlyOurClient() throws Exception {
    List<String> blocks =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(Files.readString(Path.of("../docs/security.md")))
            .results()
            .map(block -> block.group(1))
            .toList();
    String endpoint = "127.0.0.1:" + FreePorts.next();
    String script =
        """
        %s &
        trap "kill $!; wait" EXIT
        until curl -sf http://%s/readyz > /dev/null; do kill -0 $!; sleep 0.2; done
        %s
        metastore get /app/name
        metastore --user app --password-file app-password put /other x || echo "refused: $?"
        """
            .formatted(blocks.get(0).strip(), endpoint, blocks.get(1) + blocks.get(2))
            .replace("127.0.0.1:2379", endpoint);
    Map<String, String> environment =
        Map.of(
            "PATH", Command.home() + "/bin:/usr/bin:/bin",
            "HOME", folder.toString(),
            "METASTORE_LISTEN_CLIENT_URLS", "http://" + endpoint,
            "METASTORE_LISTEN_PEER_URLS", "http://127.0.0.1:" + FreePorts.next(),
            "ETCDCTL_COMMAND_TIMEOUT", "2m");

    Command ended = Command.run(folder, environment, "bash", "-ec", script);

    assertEquals(0, ended.exitCode(), ended::toString);
    assertTrue(ended.output().contains("shoprefused: 9"), ended::toString);
  }
}
