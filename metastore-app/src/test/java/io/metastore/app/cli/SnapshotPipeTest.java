package io.metastore.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.metastore.app.Command;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.backup.BackupException;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.testkit.Await;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.StandardStreams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots of a member with authentication, in each format, through the standard streams. */
@Tag("long")
final class SnapshotPipeTest {
  private static final Map<String, byte[]> SNAPSHOTS = new HashMap<>();
  private static final byte[] NOTHING = {};
  private static final int HASH_BYTES = 32;

  @TempDir private static Path member;
  @TempDir private Path temp;
  @TempDir private Path scratch;

  /** Runs a command whose temporary files go to a folder. Its output goes to a stream. */
  private static Command run(
      Path scratch, byte[] input, OutputStream out, Set<Integer> terminals, String line) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> variables =
        Map.of(
            "TMPDIR",
            scratch.toString(),
            "METASTORE_CONTEXTS_FILE",
            scratch + "/none",
            "ETCDCTL_COMMAND_TIMEOUT",
            "200s");
    var streams =
        new StandardStreams(
            new ByteArrayInputStream(input),
            out,
            new PrintStream(err, true, UTF_8),
            terminals,
            variables);
    int code =
        CommandLineInterface.run(line.split(" ", -1), new PrintStream(out, true, UTF_8), streams);
    return new Command(code, "", err.toString(UTF_8));
  }

  private Command run(int exitCode, byte[] input, String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Command ended = run(scratch, input, out, Set.of(), line);
    assertEquals(exitCode, ended.exitCode(), () -> line + ": " + ended);
    return new Command(exitCode, out.toString(UTF_8), ended.errors());
  }

  private static byte[] save(String flags, String source) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Command saved = run(member, NOTHING, out, Set.of(), "snapshot save - " + flags);
    assertEquals(0, saved.exitCode(), saved::toString);
    assertTrue(saved.errors().contains(source), saved::toString);
    return out.toByteArray();
  }

  @BeforeAll
  static void saveInEachFormat() throws Exception {
    Path archive = Files.createDirectory(member.resolve("archive"));
    var settings = Map.of("archive-dir", archive.toString(), "archive-interval", "1s");
    try (OurNode node = OurNode.startReady(member, "rocksdb", settings)) {
      String root = "--user=root:lost --endpoints=" + node.endpoint();
      // So the archive has the users only in its log.
      Await.until("a snapshot", () -> reaches(archive, 1));
      for (String step : List.of("put a 1", "user add root", "auth enable", "put b 2")) {
        var out = OutputStream.nullOutputStream();
        Command done = run(member, "lost".getBytes(UTF_8), out, Set.of(), step + " " + root);
        assertEquals(0, done.exitCode(), done::toString);
      }
      SNAPSHOTS.put("checkpoint", save(root, node.endpoint()));
      SNAPSHOTS.put("etcd", save(root + " --format=etcd --json", node.endpoint()));
      Await.until("the last put in the archive", () -> reaches(archive, 3));
    }
    SNAPSHOTS.put("records", save(stopped(), member.toString()));
    SNAPSHOTS.put("stopped etcd", save(stopped() + " --format=etcd", member.toString()));
    SNAPSHOTS.put("salvaged", save(stopped() + " --salvage", member.toString()));
  }

  private static boolean reaches(Path archive, long revision) {
    return Command.inThisJvm("snapshot", "verify", archive)
        .output()
        .contains("to revision " + revision);
  }

  private static String stopped() {
    return "--data-dir=" + member.resolve("ours");
  }

  @AfterEach
  void noTemporaryFileIsLeft() throws IOException {
    assertEquals(List.of(), files(scratch));
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"checkpoint", "records", "etcd", "stopped etcd", "salvaged"})
  void aStreamIsReadLikeAFile(String kind) throws IOException {
    byte[] whole = Objects.requireNonNull(SNAPSHOTS.get(kind));
    Path file = Files.write(temp.resolve("-"), whole);
    assertEquals(
        run(0, NOTHING, "snapshot status " + file), run(0, whole, "snapshot status /dev/stdin"));
    assertEquals(
        "standard input is intact: revision 3\n", run(0, whole, "snapshot verify -").output());
    String restored = run(0, whole, "snapshot restore - --data-dir=" + temp + "/data").output();
    assertTrue(restored.contains("revision 3, 2 keys\n"), restored);
    assertTrue(header(temp.resolve("data")).getAuth().getEnabled());
  }

  @ParameterizedTest
  @ValueSource(strings = {"checkpoint", "records", "etcd"})
  void aCutStreamIsAnError(String kind) throws IOException {
    byte[] whole = Objects.requireNonNull(SNAPSHOTS.get(kind));
    for (int length = 0; length < whole.length; length++) {
      // All places in the header and near the end, and those at which a page or a hash could end.
      if (length < 2048 || length > whole.length - 100 || length % HASH_BYTES == 0) {
        var cut = new ByteArrayInputStream(whole, 0, length);
        assertThrows(
            BackupException.class,
            () -> {
              try (SnapshotFile snapshot = SnapshotFile.read("cut", cut, true, scratch)) {
                var _ = snapshot.verify();
              }
            },
            "at " + length);
      }
    }
    int end = whole.length;
    for (int length : new int[] {0, end / 2, end - HASH_BYTES, end - 1, end + 1}) {
      for (String command :
          List.of("status -", "verify -", "restore - --data-dir=" + temp + "/d")) {
        Command refused = run(ExitCodes.DATA, Arrays.copyOf(whole, length), "snapshot " + command);
        assertTrue(refused.errors().contains("standard input"), refused::toString);
        assertEquals(List.of(), files(temp));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"save -, 1", "save /dev/stdout, 1", "status -, 0", "verify -, 0", "restore -, 0"})
  void aTerminalIsRefused(String command, int terminal) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String line = "snapshot " + command + (terminal == 1 ? " " + stopped() : "");
    Command refused = run(scratch, NOTHING, out, Set.of(terminal), line);
    assertEquals(ExitCodes.USAGE, refused.exitCode());
    assertTrue(refused.errors().contains("is a terminal"), refused::toString);
    assertEquals(0, out.size());
  }

  @ParameterizedTest
  @CsvSource({"Broken pipe, 1", "No space left on device, 5"})
  void anOutputThatFailsIsAnError(String reason, int exitCode) {
    OutputStream failing =
        new OutputStream() {
          @Override
          public void write(int one) throws IOException {
            throw new IOException(reason);
          }
        };
    Command failed = run(scratch, NOTHING, failing, Set.of(), "snapshot save - " + stopped());
    assertEquals(exitCode, failed.exitCode());
    assertTrue(failed.errors().contains(reason), failed::toString);
  }

  /** Member that sends some bytes, whatever format is requested, and then ends with a status. */
  private static Server sender(byte[] snapshot, Status end) throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .addService(
            new KVGrpc.KVImplBase() {
              @Override
              public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
                response.onNext(RangeResponse.getDefaultInstance());
                response.onCompleted();
              }
            })
        .addService(
            new MaintenanceGrpc.MaintenanceImplBase() {
              @Override
              public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> to) {
                ByteString all = ByteString.copyFrom(snapshot);
                int hash = snapshot.length - HASH_BYTES;
                for (ByteString piece : List.of(all.substring(0, hash), all.substring(hash))) {
                  to.onNext(SnapshotResponse.newBuilder().setBlob(piece).build());
                }
                if (end.isOk()) {
                  to.onCompleted();
                } else {
                  to.onError(end.asException());
                }
              }
            })
        .build()
        .start();
  }

  @ParameterizedTest
  @CsvSource({
    "checkpoint, metastore, OK, false, 0",
    "checkpoint, metastore, OK, true, 4",
    "checkpoint, metastore, UNAVAILABLE, false, 1",
    "etcd, etcd, OK, true, 1",
    "etcd, etcd, UNAVAILABLE, false, 1",
    "etcd, metastore, OK, false, 0",
    "etcd, metastore, UNAVAILABLE, false, 1"
  })
  void onlyTheStreamOfASuccessIsAccepted(
      String sent, String format, Status.Code end, boolean damaged, int exitCode) throws Exception {
    byte[] bytes = Objects.requireNonNull(SNAPSHOTS.get(sent)).clone();
    if (damaged) {
      bytes[bytes.length - 1] ^= 1;
    }
    Server sender = sender(bytes, end.toStatus());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      String flags = "--format=" + format + " --endpoints=127.0.0.1:" + sender.getPort();
      Command saved = run(scratch, NOTHING, out, Set.of(), "snapshot save - " + flags);
      assertEquals(exitCode, saved.exitCode(), saved::toString);
    } finally {
      sender.shutdownNow();
    }
    // The status of a file needs no hash.
    Path file = Files.write(temp.resolve("piped"), out.toByteArray());
    Command status = run(exitCode == 0 ? 0 : ExitCodes.DATA, NOTHING, "snapshot status " + file);
    assertEquals(exitCode == 0, status.output().contains(format), status::toString);
  }

  private BackupHeader header(Path data) throws IOException {
    byte[] saved = save("--data-dir=" + data, data.toString());
    try (var snapshot =
        SnapshotFile.read("saved", new ByteArrayInputStream(saved), true, scratch)) {
      return snapshot.contents().header();
    }
  }

  private BackupHeader restore(String kind, String engine, String flags) throws IOException {
    Path data = Files.createTempDirectory(temp, "data");
    String source = kind.equals("archive") ? member.resolve(kind).toString() : "-";
    String line =
        "snapshot restore %s --storage=%s --data-dir=%s --initial-cluster=%s %s"
            .formatted(source, engine, data, "a=http://127.0.0.1:1,b=http://127.0.0.1:2", flags);
    String said = run(0, SNAPSHOTS.getOrDefault(kind, NOTHING), line).output();
    assertEquals(flags.contains("--disable-auth"), said.contains("Authentication is off"), said);
    return header(data);
  }

  @ParameterizedTest
  @CsvSource({
    "checkpoint, rocksdb",
    "checkpoint, memory",
    "records, memory",
    "etcd, memory",
    "archive, rocksdb",
    "archive, memory"
  })
  void aRestoreTurnsAuthenticationOffForAClusterOfItsOwn(String kind, String engine)
      throws IOException {
    String first = "--name=a --initial-advertise-peer-urls=http://127.0.0.1:1";
    String second = "--name=b --initial-advertise-peer-urls=http://127.0.0.1:2";
    BackupHeader closed = restore(kind, engine, first);
    BackupHeader open = restore(kind, engine, first + " --disable-auth");

    assertTrue(closed.getAuth().getEnabled());
    assertFalse(open.getAuth().getEnabled());
    assertEquals(closed.getAuth().getRevision() + 1, open.getAuth().getRevision());
    assertEquals(1, open.getUsersCount());
    assertEquals(closed.getUsersList(), open.getUsersList());
    assertEquals(closed.getRolesList(), open.getRolesList());
    assertNotEquals(closed.getClusterId(), open.getClusterId());
    assertEquals(open, restore(kind, engine, second + " --disable-auth"));
  }

  @Test
  void theAuditLogSaysThatAuthenticationIsOff() throws IOException {
    Path log = temp.resolve("audit.log");
    String flags = " --storage=memory --data-dir=" + temp + "/data --audit-log=" + log;
    run(
        0,
        Objects.requireNonNull(SNAPSHOTS.get("records")),
        "snapshot restore - --disable-auth" + flags);
    Await.until("a line", () -> log.toFile().length() > 0);
    String line = Files.readString(log);
    assertTrue(line.contains("\"file\":\"standard input\",\"auth\":\"disabled\""), line);
  }
}
