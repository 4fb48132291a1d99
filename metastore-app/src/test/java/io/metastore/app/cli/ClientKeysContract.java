package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Delete;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.app.cli.ClientCall.Ended;
import io.metastore.protocol.history.BatchedWrites;
import io.metastore.protocol.history.BatchedWrites.Write;
import io.metastore.protocol.history.KeyTree;
import io.metastore.protocol.history.PastKeys;
import io.metastore.protocol.history.Restoration;
import io.metastore.testkit.Await;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.SafeText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client's commands for keys, against any server. All tests share the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClientKeysContract {
  private static final Bytes HOSTILE =
      Bytes.of("\033]0;x\007\r\u009b").concat(Bytes.copyOf(new byte[] {-1, 0}));

  final List<Runnable> closers = new ArrayList<>();
  String endpoint;
  Metastore store;
  Path home;

  /** Starts the server, and returns its URL. */
  abstract String start(Path folder) throws Exception;

  @BeforeAll
  void connect(@TempDir Path folder) throws Exception {
    home = folder;
    endpoint = start(folder);
    store = Metastore.remote(endpoint).connect().withTimeout(Duration.ofMinutes(2));
    closers.add(store::close);
    store.put("/first", "");
  }

  @AfterAll
  void disconnect() {
    closers.reversed().forEach(Runnable::run);
  }

  ClientCall call() {
    return new ClientCall(endpoint, home);
  }

  Ended run(String line, String... more) {
    return call().run(line, more);
  }

  private long put(String key, String value) {
    return store.put(key, value).revision();
  }

  long fill(String prefix, int keys) {
    BatchedWrites writes = new BatchedWrites(store, done -> {});
    for (int i = 0; i < keys; i++) {
      writes.add(Write.put(Bytes.of(prefix + (1000 + i)), Bytes.of("v" + i)));
    }
    return writes.finish().revision();
  }

  private Map<Bytes, Bytes> contents(String prefix, long revision) {
    int start = prefix.length();
    return store.stream(Range.of(Keys.prefix(prefix)).at(revision))
        .collect(
            Collectors.toMap(
                entry -> Bytes.copyOf(entry.key().asByteBuffer().position(start)),
                KeyValue::value));
  }

  @Test
  void aPipeGetsExactBytes() {
    call().input(HOSTILE).run("put --escaped /pipe/\\xff").ok();
    run("put /pipe/a -- -x").ok();

    assertEquals(HOSTILE, run("get --escaped /pipe/\\xff").bytes());
    assertEquals("/pipe/a\0-x\0", run("get -p /pipe/ --limit 1 -0").ok());
    assertTrue(
        run("get -p /pipe/ --json")
            .ok()
            .contains("\n{\"key_base64\":\"L3BpcGUv/w==\",\"value_base64\":\"G10wO3gHDcKb/wA=\""));
    assertEquals(
        "-x",
        call().with("ETCDCTL_ENDPOINTS", "").run("--endpoints " + endpoint + " get /pipe/a").ok());
    run("get /pipe/none").failed(ExitCodes.NOT_FOUND, "there is no key /pipe/none");
    run("put /pipe/b").failed(ExitCodes.USAGE, "standard input is empty");
    run("put /pipe/a y --if-rev 0").failed(ExitCodes.CONFLICT, "was last changed in revision");
    run("put /pipe/b y --if-rev 0").ok();
  }

  @Test
  void noControlCharacterReachesATerminal() {
    Bytes key = Bytes.of("/evil/").concat(HOSTILE);
    long before = put("/evil/\033c/\u009b", "\u009b\033c");
    store.put(key, HOSTILE);
    String typed = " --escaped " + SafeText.key(key);
    for (String line :
        List.of(
            "get" + typed,
            "get -p /evil/",
            "get -p /evil/ --json",
            "ls /evil",
            "tree /evil",
            "history" + typed,
            "diff" + typed,
            "watch -p /evil/ --count 2 --rev " + before,
            "del -p /evil/",
            "restore -p /evil/ --rev " + before,
            "export /evil/",
            "export /evil/ --format yaml",
            "get /evil/\033c")) {
      Ended ended = call().answering("n", () -> {}).run(line);
      String shown = (ended.out() + ended.err()).replaceAll("\033\\[\\d+m|\r\033\\[K|\n", "");
      assertTrue(shown.matches("[ -~│├└─]*(x1b|base64)[ -~│├└─]*"), line + ": " + shown);
    }
  }

  @Test
  void foldersAreListedWithTheirCounts() {
    fill("/ls/big/", 250);
    fill("/ls/flat", 120);
    put("/ls/big", "");
    put("/ls/big0/x/y", "");

    assertEquals(123, run("ls /ls").ok().lines().count());
    assertEquals(372, run("ls /ls -r").ok().lines().count());
    assertEquals(
        """
        /ls/ (372 keys)
        ├── big
        ├── big/ (250 keys)
        │   ├── 1000
        │   ├── 1001
        │   ├── 1002
        │   └── … 247 more keys
        ├── big0/ (1 key)
        │   └── x/ (1 key)
        └── … 120 more keys
        """,
        run("tree /ls --limit 3 --depth 2").ok());
    assertTrue(
        call().onTerminal().run("ls /ls/b").ok().contains("\033[36m/ls/big/   250\033[0m\n"));
    assertFalse(call().onTerminal().with("NO_COLOR", "1").run("ls /ls/b").ok().contains("\033"));
    KeyTree first = KeyTree.read(store, Bytes.of("/ls/"), Bytes.EMPTY, 0, 2);
    assertEquals(Optional.of(Bytes.of("/ls/big0/x/y")), first.next());
    run("ls /ls/none").failed(ExitCodes.NOT_FOUND, "no key begins");
  }

  @Test
  void historyHasEveryLifeAndEndsAtTheCompaction() {
    long at = put("/h", "a");
    put("/h", "b");
    store.delete("/h");
    put("/h", "c");
    assertEquals(
        "%d\tput\t1\t\tc\n%d\tdelete\t\t\t\n%d\tput\t2\t\tb\n%d\tput\t1\t\ta\n"
            .formatted(at + 3, at + 2, at + 1, at),
        run("history /h").ok());
    run("history /h --limit 2").failed(0, "continue with --rev " + (at + 1));

    store.delete("/h");
    put("/other", "");
    assertEquals(
        "Discarded the history before revision " + (at + 3) + ".\n",
        run("compact --keep 2 -y").ok());

    Ended ended = run("history /h");
    assertEquals("%d\tdelete\t\t\t\n%d\tput\t1\t\tc\n".formatted(at + 4, at + 3), ended.ok());
    ended.failed(0, "ended the history at revision " + (at + 3) + "; `metastore restore --from`");
    run("restore /h --rev " + at).failed(ExitCodes.NOT_FOUND, ": add --from");
    run("get /h --rev " + at).failed(ExitCodes.NOT_FOUND, "`metastore restore --from`");
    run("watch /h --rev " + at).failed(ExitCodes.NOT_FOUND, "are compacted");
    run("compact " + (at + 4)).failed(ExitCodes.USAGE, "add --yes");
  }

  @Test
  void aDifferenceShowsKeysAndLines() {
    put("/d/gone", "1");
    put("/d/same", "1");
    long from = put("/d/text", "a\nb\n");
    store.delete("/d/gone");
    put("/d/new", "1");
    put("/d/same", "1");
    long to = put("/d/text", "a\nc\n");

    assertEquals(
        "removed\t/d/gone\nadded\t/d/new\nchanged\t/d/text\n",
        run("diff -p /d/ --keys-only --from " + from).ok());
    assertEquals(
        "--- /d/text (revision %d)\n+++ /d/text (revision %d)\n@@ -1,2 +1,2 @@\n a\n-b\n+c\n"
            .formatted(from, to),
        run("diff /d/text").ok());
    assertEquals(1, run("diff /d/text --exit-code").exitCode());
    assertEquals("", run("diff /d/same --exit-code").ok());
  }

  @Test
  void aPrefixIsDeletedOnlyAsItWasConfirmed() {
    fill("/del/", 12);

    assertEquals(12, run("del -p /del/ --dry-run").ok().lines().count());
    run("del -p /del/").failed(ExitCodes.USAGE, "Delete 12 keys on " + endpoint);
    call().answering("", () -> {}).run("del -p /del/").failed(ExitCodes.FAILED, "and 2 more");
    call()
        .answering("y", () -> put("/del/new", ""))
        .run("del -p /del/")
        .failed(ExitCodes.CONFLICT, "nothing was deleted");
    assertEquals(13, contents("/del/", 0).size());
    assertTrue(run("del /del/new --json").ok().startsWith("{\"deleted\":1,"));
    assertTrue(
        call().answering("y", () -> {}).run("del -p /del/").ok().startsWith("Deleted 12 keys"));
    assertEquals(Map.of(), contents("/del/", 0));
  }

  @Test
  void aRestoreStopsAtAConflictAndCanBeRunAgain() {
    long good = fill("/r/", 300);
    store.delete(Delete.of(Keys.prefix("/r/")));
    String restore = "restore -p /r/ --rev " + good;

    run(restore + " --dry-run").failed(0, "takes 3 transactions");
    run(restore).failed(ExitCodes.USAGE, "Restore 300 keys");
    assertEquals(Map.of(), contents("/r/", 0));
    Ended stopped = call().answering("y", () -> put("/r/1200", "theirs")).run(restore);
    stopped.failed(ExitCodes.CONFLICT, "/r/1200 has changed since the preview; 128 of 300");
    stopped.failed(ExitCodes.CONFLICT, "--rev " + (good + 1) + " undoes");
    assertTrue(stopped.err().contains("Restoring ["), stopped::err);
    assertEquals("theirs", run("get /r/1200").ok());

    assertTrue(run(restore + " -y").ok().contains("(171 created, 1 updated, 0 deleted)"));
    assertEquals(contents("/r/", good), contents("/r/", 0));
    assertEquals("There is nothing to restore.\n", run(restore).ok());
  }

  @Test
  void aPlanCanBeAppliedTwice() {
    long good = put("/twice", "a");
    put("/twice", "b");
    Restoration plan = Restoration.of(store, Keys.one("/twice"), PastKeys.inHistory(store, good));

    assertEquals(1, plan.apply(store, done -> {}).transactions());
    assertEquals(new BatchedWrites.Written(1, 0, 0, List.of()), plan.apply(store, done -> {}));
  }

  @Test
  void aRestoreDeletesNewKeysAndSkipsLeasedOnes() {
    long lease = store.grantLease(0, Duration.ofHours(1));
    store.put(Put.of("/s/ended", "1").withLease(lease));
    long good = store.put(Put.of("/s/leased", "1").withLease(lease)).revision();
    store.delete("/s/ended");
    store.put(Put.of("/s/leased", "2").withLease(lease));
    put("/s/new", "");
    String restore = "restore -p /s/ --rev " + good;

    assertEquals(
        "skip-leased\t/s/ended\nskip-leased\t/s/leased\ndelete\t/s/new\n",
        run(restore + " --dry-run").ok());
    var ended = run(restore + " -y --leased --keep-new");
    ended.ok();
    String notes = ended.err();
    assertTrue(notes.contains("1 key will come back without a lease"), notes);
    assertEquals(3, contents("/s/", 0).size());
    assertEquals(0, store.get("/s/ended").orElseThrow().lease());
    assertEquals(lease, store.get("/s/leased").orElseThrow().lease());
    run("restore /s/new --rev " + good).ok();
    assertEquals(contents("/s/", good), contents("/s/", 0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "yaml"})
  void anExportIsImportedExactly(String format) {
    String from = "/from-" + format + "/";
    fill(from, 130);
    store.put(Bytes.of(from).concat(HOSTILE), HOSTILE);
    put(from + "a", "x ".repeat(400_000));
    put(from + "b", "y ".repeat(400_000));
    Map<Bytes, Bytes> expected = contents(from, 0);
    run("put " + from + "leased x --ttl 1h").ok();
    String file = home.resolve("keys." + format).toString();

    run("export --relative " + from + " -o", file).failed(0, "Skipped 1 key with a lease");
    run("export " + from + " -o", file).failed(ExitCodes.USAGE, "--overwrite");
    run("import --prefix /to" + from, file).failed(0, "takes 3 transactions");

    assertEquals(expected, contents("/to" + from, 0));
  }

  @Test
  void anImportWithAMistakeWritesNothing() {
    String good =
        IntStream.range(0, 200).mapToObj(i -> "/i/" + i + ": x\n").collect(Collectors.joining());

    call()
        .input(Bytes.of(good + "/i/bad: [1]"))
        .run("import -")
        .failed(ExitCodes.DATA, "standard input:201: ");
    call().input(Bytes.of(good)).run("import - --dry-run").failed(0, "Would write 200 keys");

    assertEquals(Map.of(), contents("/i/", 0));
  }

  @Test
  void anExportWithoutValuesCreatesKeysAndEmptiesNone() {
    Bytes export = Bytes.of("{\"kvs\":[{\"key\":\"L2E=\",\"mod_revision\":2}]}");
    call().input(export).run("import - --prefix /bare").ok();
    call().input(export).run("import - --prefix /bare").ok();
    assertEquals("", run("get /bare/a").ok());

    put("/bare/a", "kept");
    call().input(export).run("import - --prefix /bare").failed(ExitCodes.CONFLICT, "would lose");
    assertEquals("kept", run("get /bare/a").ok());
  }

  @Test
  void aWatchPrintsPastAndNewChanges() throws Exception {
    long at = put("/w/a", "1");
    ClientCall watch = call();
    FutureTask<Ended> ended = watch.start("watch -p /w/ --count 2 --rev " + at);
    Await.until("the past is printed", () -> !watch.output().isEmpty());
    store.delete("/w/a");

    assertEquals("%d\tput\t/w/a\t1\n%d\tdelete\t/w/a\t\n".formatted(at, at + 1), ended.get().ok());
  }

  @Test
  void commandsFlagsAndKeysAreCompleted() {
    put("/c/a b/x", "");
    put("/c/a:$x", "");
    put("/c/a\033", "");
    Function<String, String> fish =
        line ->
            call()
                .with("METASTORE_LINE", "metastore " + line)
                .run("completion fish --candidates")
                .ok();

    assertEquals("history\n", fish.apply("hi"));
    assertEquals("promote\n", fish.apply("member p"));
    assertEquals("--dry-run\n", fish.apply("del --dr"));
    assertEquals("--format=yaml\n", fish.apply("export --format=y"));
    assertEquals("/c/a b/\n/c/a:$x\n", fish.apply("restore --rev 3 /c/"));
    assertEquals("/c/a b/x\n", fish.apply("role grant r read '/c/a b/"));
    assertEquals("", fish.apply("put /c/a /c/"));
    assertEquals(
        "/c/a\\ b/\n/c/a\\:\\$x\n",
        call()
            .with("ETCDCTL_ENDPOINTS", "")
            .with("METASTORE_LINE", "metastore get --endpoints " + endpoint + " /c/")
            .with("METASTORE_WORD", "/c/")
            .run("completion bash --candidates")
            .ok());
  }
}
