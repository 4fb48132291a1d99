package io.metastore.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.app.differential.OurNode;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The command line client as a process of the distribution. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClientIT {
  private Path folder;
  private OurNode node;
  private Metastore store;

  @BeforeAll
  void start(@TempDir Path shared) throws Exception {
    folder = shared;
    node = OurNode.start(folder, "memory");
    store =
        Metastore.remote("http://127.0.0.1:" + node.port())
            .connect()
            .withTimeout(Duration.ofMinutes(2));
  }

  @AfterAll
  void stop() {
    store.close();
    node.close();
  }

  private Map<String, String> environment() throws IOException {
    return Map.of(
        "PATH",
        Command.home() + "/bin:/usr/bin:/bin",
        "HOME",
        folder.toString(),
        "ETCDCTL_ENDPOINTS",
        "127.0.0.1:" + node.port(),
        "ETCDCTL_COMMAND_TIMEOUT",
        "2m");
  }

  /** Runs a script, from a file so that it does not depend on the locale of this JVM. */
  private String bash(Map<String, String> environment, String script) throws Exception {
    Path file = Files.writeString(Files.createTempFile(folder, "script", ""), script);
    Command ended = Command.run(folder, environment, "bash", "-e", file.toString());
    assertEquals(0, ended.exitCode(), ended::toString);
    return ended.output();
  }

  private static String commandsOf(String page) throws IOException {
    return Pattern.compile("(?s)```sh\n(.*?)```")
        .matcher(Files.readString(Path.of(page)))
        .results()
        .map(block -> block.group(1))
        .collect(Collectors.joining());
  }

  @Test
  void theManualsStepsForDiskSpaceWorkDuringTheAlarmAndEndIt() throws Exception {
    Installed.require(Path.of("/usr/bin/curl"), "curl");
    long revision = store.put("/old/a", "unwanted").revision();
    store.put("/wanted", "stays");
    String raiseAlarm =
        """
        curl -sf "$ETCDCTL_ENDPOINTS/v3/maintenance/alarm" -o /dev/null \\
          -d '{"action":"ACTIVATE","alarm":"NOSPACE","memberID":1}'
        """;

    String output = bash(environment(), raiseAlarm + commandsOf("../docs/disk-space.md"));

    assertTrue(output.contains("NOSPACE"), output);
    assertTrue(store.admin().alarms().isEmpty());
    assertTrue(store.get("/old/a").isEmpty());
    assertEquals("stays", store.get("/wanted").orElseThrow().valueText());
    Range history = Range.of("/old/a").at(revision);
    assertEquals(
        ErrorCode.COMPACTED,
        assertThrows(RefusedException.class, () -> store.range(history)).code());
  }

  @Test
  @Tag("packages")
  void theCommandsOfTheManualWork(@TempDir Path own) throws Exception {
    try (OurNode fresh = OurNode.start(own, "memory")) {
      String endpoint = "127.0.0.1:" + fresh.port();
      String script =
          commandsOf("../docs/cli.md")
              .replace("127.0.0.1:2379", endpoint)
              .replace("metastore context use", "unset ETCDCTL_ENDPOINTS; metastore context use");
      Map<String, String> environment = new HashMap<>(environment());
      environment.put("ETCDCTL_ENDPOINTS", endpoint);
      environment.put("HOME", own.toString());

      String output = bash(environment, script + "metastore get --prefix /staging/");

      assertTrue(output.contains("\n4\tdelete\t"), output);
      assertTrue(output.endsWith("/staging/name\nshop\n/staging/web/config\nport: 80\n\n"), output);
    }
  }

  @Test
  void argumentsArriveIntactInTheLocaleC() throws Exception {
    String output =
        bash(
            environment(),
            """
            export LC_ALL=C
            metastore put /größe 日本 > /dev/null
            metastore put $'/\\xff' x 2> /dev/null || echo $?
            metastore get /größe > /dev/full 2> /dev/null || echo $?
            metastore lock l --ttl 5m -- sh -c 'echo $LC_ALL $0' ü
            source <(metastore completion bash)
            COMP_LINE='metastore get /gr' COMP_POINT=17
            _metastore metastore /gr
            echo "${COMPREPLY[@]}"
            """);

    assertEquals("2\n5\nC ü\n/größe\n", output);
    assertEquals("日本", store.get("/größe").orElseThrow().valueText());
  }

  @Test
  void fishCompletesKeysWithoutFiles() throws Exception {
    Installed.require(Path.of("/usr/bin/fish"), "fish");
    store.put("/bi g", "");
    String script =
        """
        ln -s "$(command -v metastore)" metastore
        : > for-fish.yaml
        fish --no-config <<'END'
        metastore completion fish | source
        complete -C '~/metastore --command-timeout 2m get '\\\\\\n' /bi'
        complete -C 'metastore import for-f'
        END
        """;
    assertEquals("/bi g\nfor-fish.yaml\n", bash(environment(), script));
  }

  @Test
  void zshCompletesWithoutAnySetup() throws Exception {
    Installed.require(Path.of("/usr/bin/zsh"), "zsh");
    String script =
        """
        : > for-zsh.yaml
        zsh -f <<'END'
        zmodload zsh/zpty
        zpty shell zsh -f
        zpty -w shell 'bindkey -e; source <(metastore completion zsh); PS1=rea"dy"'
        zpty -r shell screen '*ready*'
        zpty -w shell $'metastore exp\\t--output=for-z\\t\\C-aecho > completed \\C-e; echo end"ed"'
        zpty -r shell screen '*ended*'
        zpty -d shell
        END
        cat completed
        """;
    assertEquals("metastore export --output=for-zsh.yaml\n", bash(environment(), script));
  }

  @Test
  void aTerminalGetsEscapesAndIsAsked() throws Exception {
    Installed.require(Path.of("/usr/bin/script"), "bsdutils");
    store.put("/tty/\033c", "x");
    Path screen = folder.resolve("screen");
    Process terminal =
        Command.prepare(
                folder,
                environment(),
                "script",
                "-qec",
                "metastore ls /tty && metastore del -p /tty/ && metastore user add ann",
                "/dev/null")
            .redirectErrorStream(true)
            .redirectOutput(screen.toFile())
            .start();
    try (OutputStream keyboard = terminal.getOutputStream()) {
      for (String prompt : List.of("[y/N] ", "Password for ann: ", "Once more: ")) {
        Await.until(prompt, () -> read(screen).contains(prompt));
        keyboard.write((prompt.startsWith("[") ? "y\n" : "hidden\n").getBytes(UTF_8));
        keyboard.flush();
      }
      assertTrue(terminal.waitFor(5, TimeUnit.MINUTES));
    } finally {
      terminal.destroyForcibly();
    }

    String shown = Files.readString(screen);
    assertEquals(0, terminal.exitValue(), shown);
    assertTrue(shown.contains("\033[1mKEY") && shown.contains("/tty/\\x1bc"), shown);
    assertFalse(shown.contains("\033c") || shown.contains("hidden"), shown);
    assertEquals(Optional.empty(), store.get("/tty/\033c"));
    assertEquals(List.of("ann"), store.admin().access().users());
  }

  private static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aSignalStopsTheCommandAndReleasesTheLock() throws Exception {
    Process lock =
        Command.prepare(
                folder,
                environment(),
                Command.metastore(
                    "lock", "job", "--ttl=1h", "--", "sh", "-c", ": > runs; exec sleep 600"))
            .start();
    try {
      Await.until("the command runs", () -> Files.exists(folder.resolve("runs")));
      List<ProcessHandle> children = lock.children().toList();
      lock.destroy();

      assertTrue(lock.waitFor(5, TimeUnit.MINUTES));
      for (ProcessHandle child : children) {
        child.onExit().get(1, TimeUnit.MINUTES);
      }
      assertEquals(143, lock.exitValue());
      assertEquals(0, store.range(Range.of(Keys.prefix("job/"))).count());
    } finally {
      lock.descendants().forEach(ProcessHandle::destroyForcibly);
      lock.destroyForcibly();
    }
  }

  @Test
  void signalsArePassedOnAndTheLockIsKeptUntilTheCommandEnds() throws Exception {
    String script =
        """
        mkfifo events
        metastore lock kept --ttl 1h -- sh -c '
          trap "echo TERM" TERM; echo runs
          until [ -e finish ]; do sleep 0.1; done; exit 42' > events &
        exec < events
        read -r
        for _ in 1 2; do kill $!; read -r signal; echo "$signal"; done
        metastore lock kept --ttl 1h --wait 0 true 2> /dev/null || echo $?
        : > finish
        wait $! || echo $?
        """;
    assertEquals("TERM\nTERM\n8\n42\n", bash(environment(), script));
    assertEquals(0, store.range(Range.of(Keys.prefix("kept/"))).count());
  }

  @Test
  void aSignalledImportSaysHowFarItGot() throws Exception {
    Path file =
        Files.write(
            folder.resolve("many.yaml"),
            IntStream.range(100_000, 200_000).mapToObj(i -> "/signalled/" + i + ": x").toList());
    Path said = folder.resolve("said");
    ProcessBuilder builder =
        new ProcessBuilder(Command.home() + "/bin/metastore", "import", file.toString());
    builder.environment().putAll(environment());
    Process process = builder.redirectError(said.toFile()).start();
    try {
      Await.until("two transactions are written", () -> store.get("/signalled/100128").isPresent());
      process.destroy();

      assertTrue(process.waitFor(5, TimeUnit.MINUTES));
      String text = Files.readString(said);
      assertEquals(143, process.exitValue(), text);
      assertTrue(text.matches("(?s).*SIGTERM; \\d+ of 100000 keys .* --rev \\d+ undoes.*"), text);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void theCommandDoesNotOutliveAKilledLock() throws Exception {
    // The signal that is passed on shows that the command is under supervision.
    String script =
        """
        metastore lock killed --ttl 1h -- sh -c '
          trap "kill -KILL $PPID" TERM; kill $PPID
          for _ in $(seq 300); do sleep 0.1; done; echo survived' | cat
        """;
    assertFalse(bash(environment(), script).contains("survived"));
  }

  @Test
  @Tag("packages")
  void theStartCacheWorksWhereTheArchiveIsUnpacked() throws Exception {
    store.put("/cached", "yes");
    // With AOTMode=on, a JVM that cannot use its cache does not start.
    String script =
        """
        mkdir 'other place'
        tar xzf '%s.tar.gz' -C 'other place'
        test -f 'other place'/*/cache/client.jars
        METASTORE_JAVA_CLIENT_OPTS=-XX:AOTMode=on 'other place'/*/bin/metastore get /cached
        export METASTORE_JAVA_CLIENT_OPTS=-Xlog:class+load:file=loaded
        'other place'/*/bin/metastore member list >/dev/null
        grep -q 'MemberCommand source: shared objects file' loaded || echo ' not in the cache'
        ! grep -q 'picocli.CommandLine source' loaded || echo ' with picocli'
        """
            .formatted(Command.home());
    assertEquals("yes", bash(environment(), script));
  }
}
