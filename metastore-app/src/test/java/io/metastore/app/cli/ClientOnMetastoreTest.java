package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Alarm;
import io.metastore.api.Bytes;
import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.differential.OurNode;
import io.metastore.core.message.AlarmType;
import io.metastore.protocol.FenceAlarm;
import io.metastore.protocol.history.BatchedWrites;
import io.metastore.protocol.history.BatchedWrites.Write;
import io.metastore.protocol.history.PrefixChanges;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.command.ClientCommands;
import io.metastore.tools.terminal.StandardStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class ClientOnMetastoreTest extends ClientClusterContract {
  @Override
  String start(Path folder) throws Exception {
    OurNode node = OurNode.start(folder, "memory");
    closers.add(node::close);
    return "http://127.0.0.1:" + node.port();
  }

  @Test
  void topNamesAWatcher() {
    Watch watch = store.watch(WatchOptions.of(Keys.prefix("/seen\033/")));
    try (watch) {
      Await.until(
          "the watch has traffic",
          () ->
              store.put("/seen\033/a", "x".repeat(100_000)).revision() > 0
                  && run("top --callers --count 1")
                      .ok()
                      .matches(
                          "(?s).*\nWATCHER.*:\\d+ +metastore-java [^\n]*iB +/seen\\\\x1b/\n.*"));
    }
    Await.until(
        "the watch is gone",
        () ->
            !run("top --by bytes --count 1 --json").ok().matches("(?s).*\"watches\":\\[.*seen.*"));
    store.delete("/seen\033/a");
    run("top --by colour").failed(ExitCodes.USAGE, "must be requests, bytes, time or all");
    run("top --callers /a").failed(ExitCodes.USAGE, "takes no prefix");
  }

  @Test
  void authenticationHasAStatus() {
    assertEquals("{\"enabled\":false}\n", run("auth status --json").ok());
  }

  @Test
  void aTimeFromTheHistoryStandsForItsRevision() {
    store.put("/timed/a", "first");
    long revision = store.put("/timed/a", "second").revision();
    String time = run("history /timed/a --long").ok().split("\t", -1)[1];
    store.delete("/timed/a");

    assertEquals("second", run("get /timed/a --at", time).ok());
    for (String line :
        List.of(
            "export /timed/ --at",
            "ls /timed/ --rev",
            "diff /timed/a --from",
            "compact --dry-run")) {
      run(line, time).failed(0, "is revision " + revision + ".");
    }
    assertTrue(run("watch /timed/a --count 1 --at", time).ok().contains("delete"));
    assertEquals(
        "%d\t%s\t-\tput\t2\t\tsecond\n".formatted(revision, time),
        run("history /timed/a --since", time, "--until", time).ok());
    run("history /timed/a --limit 1 --since", time).failed(0, "continue with --rev " + revision);
    run("history /timed/a --by ann").failed(ExitCodes.NOT_FOUND, "no such version");
    run("get /timed/a --at 2020-01-01").failed(ExitCodes.NOT_FOUND, "its oldest time is");
    run("get /timed/a --at 2999-01-01").failed(ExitCodes.NOT_FOUND, "assuming the zone");
    run("get /timed/a --at 1/2/2026").failed(ExitCodes.USAGE, "ambiguous");
    run("restore --prefix /timed/ --yes --at", time).ok();
    assertEquals("second", run("get /timed/a").ok());
  }

  @Test
  void theHistoryOfAPrefixHasALineForEachRevision() {
    long first = store.put("/team/a", "1").revision();
    store.put("/teams", "outside");
    store.put("/team/b", "2");
    store.delete(Delete.of(Keys.prefix("/team/")));

    assertEquals(
        "%d\t0\t2\t/team/a\n%d\t1\t0\t/team/b\n%d\t1\t0\t/team/a\n"
            .formatted(first + 3, first + 2, first),
        run("history --prefix /team/").ok());
    String json = run("history --prefix /team/ --json --since", "1h ago").ok();
    assertTrue(json.matches("(?s)\\{.revision.:\\d+,.time.:.*\"deletes\":2.*"), json);
    run("history --prefix /team/ --limit 1").failed(0, "continue with --rev " + (first + 2));
    run("history --prefix /team/ --by ann").failed(ExitCodes.NOT_FOUND, "no such change");
    run("history --prefix /team/ --since", "yesterday -7 days").failed(ExitCodes.USAGE, "-7 days");
  }

  @Test
  void theHistoryOfAPrefixWithLongKeysComesInPages() {
    for (int i = 0; i < 10; i++) {
      store.put("/long/" + i + "k".repeat(1 << 20), "");
    }
    long deletion = store.delete(Delete.of(Keys.prefix("/long/"))).revision();

    PrefixChanges page = PrefixChanges.read(store, Bytes.of("/long/"), 0, 100, key -> {});
    assertEquals(10, page.changes().getFirst().deletes());
    assertEquals(7, page.changes().size());
    assertEquals(deletion - 7, page.next());
    assertEquals(11, run("history --prefix /long/").ok().lines().count());
  }

  @Test
  void theQuickParserOfGetAgreesWithPicocli() {
    store.put("/quick=", "x");
    for (String line :
        List.of(
            "/quick=",
            "--json /quick --prefix",
            "/quick= --command-timeout=1m --endpoints " + endpoint,
            "/quick= --json --json",
            "/quick= /quick=",
            "/quick= --json=false",
            "/quick= --user --json",
            "/quick= --user=a --password-file=absent",
            "/quick= --context=absent",
            "--prefix")) {
      // Only picocli knows --limit.
      assertEquals(run("get --limit=0 " + line), run("get " + line), line);
    }
  }

  @Test
  void aClusterWithoutAnAnswerHasItsOwnExitCode() {
    String nobody = " --command-timeout 200ms --endpoints 127.0.0.1:" + FreePorts.next();
    run("get a" + nobody).failed(ExitCodes.UNAVAILABLE, "http://127.0.0.1:");
    assertEquals(2, run("status" + nobody).exitCode());
    assertEquals(2, run("status --user a:b" + nobody).exitCode());
    assertEquals(2, run("status --user a --password-file absent" + nobody).exitCode());
  }

  @Test
  void theStartScriptAndTheHelpKnowEveryCommand() throws IOException {
    StandardStreams streams = StandardStreams.detached(System.out, System.err, Map.of());
    Set<String> names =
        new HashSet<>(ClientCommands.forKeys(streams, new RestoreSource(streams)).keySet());
    names.addAll(ClientCommands.forCluster(streams).keySet());
    names.addAll(List.of("context", "completion"));
    String script = Files.readString(Path.of("../bin/metastore"));
    String help = run("--help").ok();
    for (String name : names) {
      assertTrue(script.contains(" " + name + " |") || script.contains("| " + name + ")"), name);
      assertTrue(help.contains("\n  " + name + " "), name);
      assertTrue(run(name + " --help").ok().startsWith("Usage: metastore " + name), name);
    }
  }

  @Test
  void anEmptyPrefixNeedsMoreThanYes() {
    long revision = store.put("/kept", "").revision();
    run("del --yes --prefix", "").failed(ExitCodes.USAGE, "add --all");
    run("restore --yes --rev 1 --prefix", "").failed(ExitCodes.USAGE, "add --all");
    run("restore --yes --all --rev " + revision + " --prefix", "").ok();
    assertTrue(store.get("/kept").isPresent());
    assertTrue(run("del --yes --all --prefix", "").ok().contains("--leased"));
    assertTrue(store.get("/kept").isEmpty());
  }

  @Test
  void aLimitThatCutsTheOutputIsNamed() {
    fill("/many/", 201);
    run("get -p /many/ --limit 200").failed(0, "There are more keys");
    assertEquals("", run("get -p /many/ --limit 201").err());
    run("tree /many --json").failed(0, "181 more keys");
    ClientCall shell = call().with("METASTORE_LINE", "metastore get /many/");
    assertTrue(shell.run("completion fish --candidates").ok().endsWith("\n/many/...\n"));
  }

  @Test
  void aFullDiskHidesNoResult() throws IOException {
    try (OutputStream full = Files.newOutputStream(Path.of("/dev/full"))) {
      call().writingTo(full).run("put /full x").failed(ExitCodes.DISK, "Written in revision");
      call().writingTo(full).run("version").failed(ExitCodes.DISK, "cannot write");
    }
  }

  @Test
  void anImportThatStopsSaysHowToUndoIt() {
    long before = store.put("/stop/a", "old").revision();
    call()
        .input(Bytes.of("/stop/a: new\n/stop/b: " + "x".repeat(1_600_000)))
        .run("import - --max-request-bytes 2000000")
        .failed(
            ExitCodes.FAILED,
            "1 of 2 keys are written. `metastore restore` of these keys with --rev " + before);
  }

  @Test
  void anExportThatStopsCannotBeImported() {
    fill("/cut/", 100);
    // The first value fills the buffer of the output, before the later pages are read.
    store.put("/cut/0", "x".repeat(100_000));
    ByteArrayOutputStream file =
        new ByteArrayOutputStream() {
          @Override
          // Only the thread of the command writes.
          @SuppressWarnings("UnsynchronizedOverridesSynchronized")
          public void write(byte[] bytes, int offset, int length) {
            if (size() == 0) {
              store.compact(store.put("/later", "").revision());
            }
            super.write(bytes, offset, length);
          }
        };
    String said = call().writingTo(file).run("export /cut/ --format yaml").err();

    assertTrue(said.contains("the output is incomplete"), said);
    call()
        .input(Bytes.copyOf(file.toByteArray()))
        .run("import -")
        .failed(ExitCodes.DATA, "standard input:");
  }

  @Test
  void aMissingValueIsEmptyAndItsLineIsNamed() {
    call()
        .input(Bytes.of("/bare/a: ''\n/bare/b:\n"))
        .run("import -")
        .failed(0, "standard input:2: has no value");
    assertEquals(Bytes.EMPTY, store.get("/bare/b").orElseThrow().value());
  }

  @Test
  void disarmKeepsTheFenceOfAMigration() throws Exception {
    raiseAlarm(AlarmType.NOSPACE, store.status().member().id());
    raiseAlarm(AlarmType.CORRUPT, FenceAlarm.ID);
    try {
      run("alarm disarm").failed(ExitCodes.FAILED, "add --corrupt");
      assertEquals(List.of(new Alarm(FenceAlarm.ID, Alarm.Kind.CORRUPT)), store.admin().alarms());
      assertTrue(run("alarm disarm --corrupt").ok().endsWith("\tCORRUPT\n"));
      assertEquals(List.of(), store.admin().alarms());
    } finally {
      store.admin().alarms().forEach(store.admin()::disarm);
    }
  }

  @Test
  void aWriteWithoutATransactionReportsTheChangeThatItOverwrites() {
    Bytes key = Bytes.of("/raced/" + "k".repeat(1000));
    long seen = store.put(key, Bytes.EMPTY).revision();
    InvocationHandler race =
        (proxy, method, arguments) -> {
          if (method.getName().equals("put")) {
            store.put(key, Bytes.of("theirs"));
          }
          return MethodHandles.publicLookup()
              .unreflect(method)
              .bindTo(store)
              .invokeWithArguments(arguments);
        };
    Object raced =
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Metastore.class}, race);
    BatchedWrites writes = new BatchedWrites((Metastore) raced, done -> {});
    // The request has no room for the second copy of the key, in a condition.
    Bytes value = Bytes.of("x".repeat(1_572_864 - 1500));
    writes.add(new Write(key, Optional.of(value), OptionalLong.of(seen), false));

    String said = assertThrows(MetastoreException.class, writes::finish).toString();

    assertTrue(said.contains("revision " + (seen + 1) + " has that change"), said);
  }
}
