package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.backup.snapshot.SnapshotFormat;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.Descent;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SnapshotCommandTest {
  private static final int USAGE = ExitCodes.USAGE;
  private static final int DATA = ExitCodes.DATA;
  private static final int FAILED = ExitCodes.FAILED;

  @TempDir private Path temp;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /** Backup with a lease, the live keys "a" and "c", and the deleted key "b". */
  private static final class Backup implements BackupSource {
    @Override
    public BackupHeader header() {
      return BackupHeader.newBuilder()
          .setRevision(6)
          .setCompactedRevision(-1)
          .setPurgedRevision(-1)
          .setAppliedIndex(12)
          .setAppliedTerm(3)
          .build();
    }

    @Override
    public void copyTo(BackupSink sink) throws IOException {
      sink.lease(BackupLease.newBuilder().setId(7).setTtlSeconds(60).build());
      sink.version(put("a", 2, 2, 1));
      sink.version(put("a", 2, 5, 2));
      sink.version(put("b", 3, 3, 1));
      sink.version(
          BackupVersion.newBuilder()
              .setDeleted(true)
              .setKeyValue(
                  KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("b")).setModRevision(4))
              .build());
      sink.version(put("c", 6, 6, 1));
    }

    private static BackupVersion put(String key, long created, long revision, long version) {
      return BackupVersion.newBuilder()
          .setKeyValue(
              KeyValue.newBuilder()
                  .setKey(ByteString.copyFromUtf8(key))
                  .setCreateRevision(created)
                  .setModRevision(revision)
                  .setVersion(version)
                  .setValue(ByteString.copyFromUtf8("value")))
          .build();
    }
  }

  private Path snapshot(SnapshotFormat format) throws IOException {
    Path file = temp.resolve("snapshot");
    try (OutputStream stream = Files.newOutputStream(file)) {
      SnapshotFile.write(new Backup(), format, temp, stream);
    }
    return file;
  }

  @Test
  void restoreIsInTheAuditLog() throws IOException {
    Path log = temp.resolve("audit.log");
    Object[] restore = {
      "snapshot",
      "restore",
      snapshot(SnapshotFormat.ETCD),
      "--storage=memory",
      "--data-dir",
      temp.resolve("audited"),
      "--audit-log",
      log
    };
    assertEquals(0, run(restore));
    Await.until("a line", () -> log.toFile().length() > 0);
    assertTrue(
        Files.readString(log).contains("\"SnapshotRestore\",\"key\":\"\",\"outcome\":\"ok\""));
  }

  @Test
  @Tag("long")
  void aSalvageGivesASnapshotThatRestores() throws Exception {
    Path data = temp.resolve("data");
    Path saved = temp.resolve("readable.snapshot");
    assertEquals(
        0, run("snapshot", "restore", snapshot(SnapshotFormat.METASTORE), "--data-dir", data));
    assertEquals(USAGE, run("snapshot", "save", saved, "--salvage"));

    assertEquals(0, run("snapshot", "save", saved, "--salvage", "--data-dir", data), err::toString);
    assertEquals(
        "metastore: missing: only the history", err.toString(StandardCharsets.UTF_8).strip());
    try (SnapshotFile file = SnapshotFile.open(saved, true)) {
      assertEquals(2, file.contents().header().getKeys());
    }
    assertEquals(0, run("snapshot", "restore", saved, "--data-dir", temp.resolve("restored")));
  }

  private int run(Object... args) {
    out.reset();
    err.reset();
    return CommandLineInterface.run(
        Arrays.stream(args).map(String::valueOf).toArray(String[]::new),
        Map.of(),
        new PrintStream(out, true, StandardCharsets.UTF_8),
        new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource({"https, https, 0", "http, https, 2", "https, http, 2"})
  void aRestoreNeedsNoCertificatesButOneScheme(String own, String other, int exitCode)
      throws IOException {
    String url = own + "://127.0.0.1:2380";
    int ended =
        run(
            "snapshot",
            "restore",
            snapshot(SnapshotFormat.METASTORE),
            "--name=a",
            "--data-dir=" + temp.resolve("data"),
            "--initial-advertise-peer-urls=" + url,
            "--initial-cluster=a=" + url + ",b=" + other + "://127.0.0.2:2380");

    assertEquals(exitCode, ended, this::err);
    assertEquals(exitCode == 0, Files.exists(temp.resolve("data")));
    assertEquals(exitCode != 0, err().contains("like --initial-advertise-peer-urls"), this::err);
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(temp)) {
      return files.toList();
    }
  }

  private void assertRefused(int exitCode, String reason, Object... args) throws IOException {
    List<Path> before = files();
    assertEquals(exitCode, run(args), this::err);
    assertTrue(err().startsWith("metastore: ") && err().contains(reason), err());
    assertEquals(1, err().lines().count(), err());
    assertEquals("", out());
    assertEquals(before, files());
  }

  @ParameterizedTest
  @EnumSource
  void statusPrintsTheFiguresOfBothFormats(SnapshotFormat format) throws Exception {
    Path file = snapshot(format);
    assertEquals(0, run("snapshot", "status", file, "--json"), this::err);
    for (String figure :
        List.of("\"revision\":6", "\"totalKey\":2", "\"versions\":5", "\"leases\":1")) {
      assertTrue(out().contains(figure), out());
    }
    assertEquals(0, run("snapshot", "status", file), this::err);
    assertTrue(out().contains("totalKey           2\n"), out());
  }

  @ParameterizedTest
  @EnumSource
  void bothFormatsAreRestored(SnapshotFormat format) throws Exception {
    Path data = temp.resolve("data");
    Object[] restore = {
      "snapshot",
      "restore",
      snapshot(format),
      "--data-dir=" + data,
      "--storage=memory",
      "--keep-revision"
    };
    assertEquals(0, run(restore), this::err);
    assertEquals("Member default restored in " + data + ": revision 6, 2 keys\n", out());
    assertRefused(USAGE, "belongs to member default", restore);
    Path saved = temp.resolve("saved");
    assertEquals(0, run("snapshot", "save", saved, "--data-dir=" + data, "--json"), this::err);
    assertTrue(out().contains("\"format\":\"metastore\"") && out().contains("\"totalKey\":2"));
    assertRefused(USAGE, "there is a file of that name", "snapshot", "save", saved);
  }

  @ParameterizedTest
  @EnumSource
  void aDamagedFileIsRefusedAndLeavesNothing(SnapshotFormat format) throws Exception {
    byte[] whole = Files.readAllBytes(snapshot(format));
    Path damaged = temp.resolve("damaged");
    Object[] restore = {"snapshot", "restore", damaged, "--data-dir=" + temp.resolve("data")};
    for (int length : new int[] {0, 10, whole.length / 2, whole.length - 1}) {
      Files.write(damaged, Arrays.copyOf(whole, length));
      assertRefused(DATA, damaged.toString(), "snapshot", "status", damaged);
      assertRefused(DATA, damaged.toString(), restore);
    }
    whole[whole.length / 2] ^= 1;
    Files.write(damaged, whole);
    assertRefused(DATA, damaged.toString(), restore);
  }

  @ParameterizedTest
  @CsvSource({"SQLite format 3, 8192, SQLite", "other, 8192, not a snapshot", "other, 8001, not a"})
  void anotherKindOfFileIsNotCalledTruncated(String start, int bytes, String reason)
      throws Exception {
    Path file = temp.resolve("state.db");
    Files.write(file, Arrays.copyOf(start.getBytes(StandardCharsets.UTF_8), bytes));
    assertRefused(DATA, reason, "snapshot", "restore", file, "--data-dir=" + temp.resolve("data"));
    assertTrue(!err().contains("truncated") && !err().contains("--skip-hash-check"), err());
  }

  @Test
  void aRestoreGivesOutNoOldRevision() throws Exception {
    String data = "--data-dir=" + temp.resolve("data");
    Path file = snapshot(SnapshotFormat.METASTORE);
    assertRefused(
        USAGE,
        "--keep-revision",
        "snapshot",
        "restore",
        file,
        "--keep-revision",
        "--bump-revision=1",
        "--mark-compacted");
    assertEquals(0, run("snapshot", "restore", file, data, "--storage=memory"), this::err);
    assertEquals(0, run("snapshot", "save", temp.resolve("saved"), data), this::err);
    assertEquals(0, run("snapshot", "save", temp.resolve("db"), data, "--format=etcd"), this::err);
    try (SnapshotFile ofEtcd = SnapshotFile.open(temp.resolve("db"), true)) {
      assertTrue(ofEtcd.contents().header().getCompactedRevision() > 1_000_000_000, this::out);
    }
    try (SnapshotFile saved = SnapshotFile.open(temp.resolve("saved"), true)) {
      assertTrue(saved.contents().header().getRevision() > 1_000_000_000, this::out);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1000})
  void theSettingKeepsTheRevisionUnlessTheRestoreBumpsIt(long bump) throws Exception {
    Path settings = Files.writeString(temp.resolve("yaml"), "keep-revision: true");
    String data = "--data-dir=" + temp.resolve("data");
    List<Object> words = new ArrayList<>(List.of("snapshot", "restore", data, "--storage=memory"));
    words.addAll(List.of(snapshot(SnapshotFormat.METASTORE), "--config-file=" + settings));
    words.addAll(bump == 0 ? List.of() : List.of("--bump-revision=" + bump, "--mark-compacted"));
    assertEquals(0, run(words.toArray()), this::err);
    assertEquals(0, run("snapshot", "save", temp.resolve("saved"), data), this::err);
    try (SnapshotFile saved = SnapshotFile.open(temp.resolve("saved"), true)) {
      assertEquals(
          new Backup().header().getRevision() + bump, saved.contents().header().getRevision());
    }
  }

  @Test
  void whatIsMissingIsNamed() throws Exception {
    Path missing = temp.resolve("missing");
    assertRefused(FAILED, missing + ": there is no such file", "snapshot", "status", missing);
    assertRefused(USAGE, "save, status, restore or verify", "snapshot");
    assertRefused(
        USAGE, "--mark-compacted", "snapshot", "restore", missing, "--bump-revision=1000");
    assertRefused(USAGE, "must be metastore or etcd", "snapshot", "save", missing, "--format=x");
    assertRefused(
        USAGE, "is not the data directory", "snapshot", "save", missing, "--data-dir=" + temp);
    int port = FreePorts.next();
    assertRefused(
        FAILED,
        "http://127.0.0.1:" + port + " is not known to be current",
        "snapshot",
        "save",
        missing,
        "--endpoints=127.0.0.1:" + port);
  }

  @Test
  void aPointNeedsAnArchiveThatHasIt() throws Exception {
    Path file = snapshot(SnapshotFormat.METASTORE);
    Path archive = Files.createDirectory(temp.resolve("archive"));
    String data = "--data-dir=" + temp.resolve("data");
    assertRefused(USAGE, "needs the directory", "snapshot", "restore", file, "--until=7", data);
    assertRefused(
        USAGE, "must be a revision, or a time", "snapshot", "restore", archive, "--until=noon");
    assertRefused(
        USAGE,
        "there is no complete snapshot",
        "snapshot",
        "restore",
        archive,
        "--until=2026-12-22T21:00:00+01:00",
        data);
    assertRefused(DATA, "is not an archive", "snapshot", "verify", archive);
    assertRefused(FAILED, "there is no such", "snapshot", "verify", temp.resolve("missing"));
  }

  @Test
  void aSnapshotAtAUrlIsVerified() throws Exception {
    Path file = Files.move(snapshot(SnapshotFormat.METASTORE), temp.resolve("n1.snapshot"));
    assertEquals(0, run("snapshot", "verify", file.toUri()), this::err);
    assertRefused(2, "snapshot verify", "snapshot", "status", file.toUri());
    Files.writeString(file, "damage", StandardOpenOption.APPEND);
    assertRefused(DATA, "after its end", "snapshot", "verify", file.toUri());
  }

  /** Adds a series whose manifest promises a revision, and returns its folder. */
  private static Path series(Path archive, long beganMillis, long revision) throws IOException {
    return series(archive, beganMillis, revision, ArchiveChoice.in(Location.of(archive)).marks());
  }

  private static Path series(Path archive, long beganMillis, long revision, List<SeriesMark> seen)
      throws IOException {
    LogPosition start =
        LogPosition.newBuilder()
            .setIndex(12)
            .setRevision(revision)
            .setTimeMillis(beganMillis)
            .build();
    try (SeriesWriter writer =
        SeriesWriter.begin(
            Location.of(archive),
            1,
            Descent.getDefaultInstance(),
            1,
            start,
            archive,
            LineDecision.getDefaultInstance(),
            seen)) {
      return archive.resolve(writer.series().name());
    }
  }

  private Path withSnapshot(Path series) throws IOException {
    Files.move(
        snapshot(SnapshotFormat.METASTORE),
        series.resolve("snapshot-%019d-%016x".formatted(12, 1)));
    return series;
  }

  @Test
  void olderDataDoNotStandInForASeriesThatAwaitsItsSnapshot() throws Exception {
    Path archive = Files.createDirectory(temp.resolve("archive"));
    Path older = withSnapshot(series(archive, 1000, 6));
    Path newer = series(archive, 2000, 50, List.of());
    String data = "--data-dir=" + temp.resolve("data");

    assertEquals(DATA, run("snapshot", "restore", archive, data), this::err);

    assertTrue(err().contains("is not complete: " + newer), this::err);
    assertTrue(err().contains("metastore snapshot restore " + older + " --until=6"), this::err);
    assertFalse(err().contains("snapshot promote"), this::err);
    assertEquals(0, run("snapshot", "restore", older, "--until=6", data), this::err);
  }

  @ParameterizedTest
  @ValueSource(longs = {1000, 3000})
  void theEndOfAnArchiveIsNotInASeriesThatIsBehindAnother(long otherBeganMillis) throws Exception {
    Path archive = Files.createDirectory(temp.resolve("archive"));
    Path behind = withSnapshot(series(archive, 2000, 6));
    Path ahead = series(archive, otherBeganMillis, 50);
    String data = "--data-dir=" + temp.resolve("data");
    assertEquals(DATA, run("snapshot", "restore", archive, data), this::err);
    assertTrue(
        err().lines().anyMatch(line -> line.matches("[12] +main line .* 1 to 50")), this::err);
    assertTrue(err().contains("metastore snapshot restore " + behind), this::err);
    assertTrue(err().contains("promote " + archive + " " + ahead.getFileName()), this::err);
    assertEquals(0, run("snapshot", "restore", behind, data, "--storage=memory"), this::err);
    assertTrue(err().contains("Chosen series: " + behind), this::err);
    assertEquals(DATA, run("snapshot", "verify", archive), this::err);
  }

  @Test
  void aPromotedSeriesIsRestoredAndTheOtherOneMayBeDeleted() throws Exception {
    Path archive = Files.createDirectory(temp.resolve("archive"));
    Path right = withSnapshot(series(archive, 1000, 6));
    Path wrong = series(archive, 2000, 50);
    String data = "--data-dir=" + temp.resolve("data");
    assertEquals(DATA, run("snapshot", "restore", archive, data), this::err);
    assertTrue(err().contains("snapshot promote"), this::err);
    assertRefused(DATA, "has no series other", "snapshot", "promote", archive, "other");
    assertRefused(DATA, right + " reaches", "snapshot", "promote", archive, "1970");
    assertRefused(DATA, "has no series", "snapshot", "promote", archive, right + " " + wrong);
    assertRefused(DATA, "the whole archive", "snapshot", "promote", right, right);
    assertEquals(0, run("snapshot", "promote", archive, right), this::err);
    assertEquals(0, run("snapshot", "verify", archive), this::err);
    assertTrue(out().contains("Side branch, which you may delete"), this::out);
    assertTrue(out().contains("its times: " + wrong), this::out);
    assertEquals(0, run("snapshot", "restore", archive, data, "--storage=memory"), this::err);
    assertTrue(err().contains("Chosen series: " + right), this::err);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 50})
  void anArchiveWithoutASnapshotFailsItsCheck(long revision) throws Exception {
    Path archive = Files.createDirectory(temp.resolve("archive"));
    series(archive, 1000, revision);
    assertEquals(DATA, run("snapshot", "verify", archive), this::err);
    assertTrue(err().contains("no snapshot"), this::err);
  }

  /** Member that sends a snapshot with a revision, and may have no leader. */
  private static Server member(long revision, boolean current) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    BackupFile.write(new Keyless(BackupHeader.newBuilder().setRevision(revision).build()), file);
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .addService(
            new KVGrpc.KVImplBase() {
              @Override
              public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
                if (current || request.getSerializable()) {
                  response.onNext(RangeResponse.getDefaultInstance());
                  response.onCompleted();
                } else {
                  response.onError(Status.UNAVAILABLE.withDescription("no leader").asException());
                }
              }
            })
        .addService(
            new MaintenanceGrpc.MaintenanceImplBase() {
              @Override
              public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> to) {
                ByteString blob = ByteString.copyFrom(file.toByteArray());
                to.onNext(SnapshotResponse.newBuilder().setBlob(blob).build());
                to.onCompleted();
              }
            })
        .build()
        .start();
  }

  private record Keyless(BackupHeader header) implements BackupSource {
    @Override
    public void copyTo(BackupSink sink) {
      // The header is all.
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1, true, --require-current, 0, ''",
    "1, false, --allow-stale, 1, its store is empty",
    "5, false, --allow-stale, 0, may lack the newest writes",
    "5, false, --overwrite, 1, add --allow-stale",
    "5, false, --require-current, 1, no leader"
  })
  void aMemberThatIsNotCurrentIsNotSavedSilently(
      long revision, boolean current, String flag, int exitCode, String message) throws Exception {
    Server member = member(revision, current);
    try {
      Path file = temp.resolve("saved");
      String endpoint = "--endpoints=127.0.0.1:" + member.getPort();
      assertEquals(exitCode, run("snapshot", "save", file, endpoint, flag), this::err);
      assertEquals(exitCode == 0 ? List.of(file) : List.of(), files());
      assertEquals(message.isEmpty(), err().isEmpty(), err());
      assertTrue(err().contains(message), err());
    } finally {
      member.shutdownNow();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSnapshotFileIsVerified(SnapshotFormat format) throws IOException {
    Path file = snapshot(format);
    assertEquals(0, run("snapshot", "verify", file), this::err);
    Files.writeString(file, "damage", StandardOpenOption.APPEND);
    assertRefused(DATA, file.toString(), "snapshot", "verify", file);
  }
}
