package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.app.Command;
import io.metastore.backup.BackupSink;
import io.metastore.backup.etcd.EtcdDirectory;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseLeasesResponse;
import io.metastore.core.message.LeaseStatus;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test that our snapshots are those of etcd. The same random programs run on etcd and on a
 * MetaStore server. Then other servers of both products continue from the snapshots, and must have
 * the same history.
 */
final class SnapshotIT {
  private static final Path ETCDCTL = ReferenceEtcd.EXECUTABLE.resolveSibling("etcdctl");
  private static final int STEPS = 200;
  private static final long DEADLINE_SECONDS = 300;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  @TempDir(factory = MemoryFolder.class)
  private Path folder;

  /** Server that is not compacted, so that the whole history of a program remains. */
  private record Uncompacted(Duel.Server server) implements Duel.Server {
    @Override
    public CompletableFuture<Answer> call(Message request) {
      return request instanceof CompactionRequest
          ? CompletableFuture.completedFuture(new Answer.Refusal("UNKNOWN", "not compacted"))
          : server.call(request);
    }

    @Override
    public WatchStream watch() {
      return server.watch();
    }
  }

  /** Contents of a snapshot in which both products must agree. */
  private record Contents(
      long revision, long compacted, List<BackupLease> leases, List<BackupVersion> versions)
      implements BackupSink {
    static Contents read(Path path) throws IOException {
      try (EtcdFile file = EtcdFile.open(path, true)) {
        Contents contents =
            new Contents(
                file.header().getRevision(),
                file.header().getCompactedRevision(),
                new ArrayList<>(),
                new ArrayList<>());
        file.copyTo(contents);
        return contents;
      }
    }

    @Override
    public void lease(BackupLease lease) {
      leases.add(lease);
    }

    @Override
    public void version(BackupVersion version) {
      versions.add(version);
    }
  }

  private static String run(String... command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().remove("ETCDCTL_API");
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS), "it does not end");
    assertEquals(0, process.exitValue(), output);
    return output.strip();
  }

  private static String etcdctl(int port, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(List.of(ETCDCTL.toString(), "--endpoints=127.0.0.1:" + port));
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.addAll(List.of(arguments));
    return run(command.toArray(String[]::new));
  }

  /**
   * Runs a program on both servers, compacts that history, and runs another one.
   *
   * @return the compacted revision
   */
  private static long fill(Duel.Server etcd, Duel.Server ours, long seed) throws Exception {
    Duel duel = new Duel(new Uncompacted(etcd), new Uncompacted(ours), Canonical.OF_BOTH_PRODUCTS);
    assertEquals(Optional.empty(), duel.run(Program.of(seed, STEPS)));
    // Etcd 3.4.23 drops a delete at the compacted revision, so there is a put.
    PutRequest put = PutRequest.newBuilder().setKey(ZERO).build();
    long mark = etcd.call(put).join().revision();
    assertEquals(mark, ours.call(put).join().revision());
    assertEquals(Optional.empty(), duel.run(Program.of(seed + 1, STEPS)));
    CompactionRequest compaction =
        CompactionRequest.newBuilder().setRevision(mark).setPhysical(true).build();
    for (Duel.Server server : List.of(etcd, ours)) {
      assertTrue(server.call(compaction).join() instanceof Answer.Response);
    }
    return mark;
  }

  private static void assertSameHistory(Subject expected, Subject found, long mark) {
    HashKVRequest newest = HashKVRequest.getDefaultInstance();
    long head = expected.call(newest).join().revision();
    List<Message> requests = new ArrayList<>(List.of(newest));
    for (long revision = mark; revision <= head; revision++) {
      requests.add(
          RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setRevision(revision).build());
      if (revision > mark) {
        requests.add(HashKVRequest.newBuilder().setRevision(revision).build());
      }
    }
    LeaseLeasesRequest leases = LeaseLeasesRequest.getDefaultInstance();
    requests.add(leases);
    if (expected.call(leases).join() instanceof Answer.Response(LeaseLeasesResponse all)) {
      for (LeaseStatus lease : all.getLeasesList()) {
        requests.add(
            LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).setKeys(true).build());
      }
    }
    for (Message request : requests) {
      assertEquals(answer(expected, request), answer(found, request), request::toString);
    }
  }

  private static Answer answer(Subject server, Message request) {
    Answer answer = Canonical.OF_OUR_NODES.of(request, server.call(request).join());
    if (!(answer instanceof Answer.Response(LeaseLeasesResponse leases))) {
      return answer;
    }
    // They come in the order in which they end, and a restore renews them all.
    List<LeaseStatus> sorted = new ArrayList<>(leases.getLeasesList());
    sorted.sort(Comparator.comparingLong(LeaseStatus::getID));
    return new Answer.Response(leases.toBuilder().clearLeases().addAllLeases(sorted).build());
  }

  static void metastore(Object... command) {
    Command run = Command.inThisJvm(command);
    assertEquals(0, run.exitCode(), run::toString);
  }

  /** Restores a snapshot for another engine, and compares the new server with the original. */
  private void assertContinues(Path snapshot, Subject original, long mark, ClientLoop loop)
      throws Exception {
    Path restored = folder.resolve(snapshot.getFileName() + " restored");
    metastore(
        "snapshot",
        "restore",
        snapshot,
        "--keep-revision",
        "--storage=memory",
        "--data-dir=" + OurNode.dataDirectory(restored));
    try (OurNode node = OurNode.start(restored, "memory");
        Subject again = new Subject("restored", node.port(), loop.group())) {
      assertSameHistory(original, again, mark);
    }
  }

  @Test
  @DisplayName("85: etcd continues from our snapshot, and MetaStore from etcd's")
  void eachContinuesFromSnapshotsOfTheOther() throws Exception {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
    Installed.require(ETCDCTL, "etcd-client");
    long seed = Seed.of("SnapshotIT");
    try (ClientLoop loop = new ClientLoop();
        Etcd etcd = ReferenceEtcd.start(folder.resolve("original"));
        OurNode node = OurNode.start(folder, "rocksdb");
        Subject theirs = new Subject("etcd", etcd.port(), loop.group());
        Subject ours = new Subject("ours", node.port(), loop.group())) {
      long mark = fill(new GivenLeases(theirs), new GivenLeases(ours), seed);
      String theirFile = folder.resolve("theirs.db").toString();
      String ourFile = folder.resolve("ours.db").toString();
      etcdctl(etcd.port(), "snapshot", "save", theirFile);
      etcdctl(node.port(), "snapshot", "save", ourFile);
      assertEquals(Contents.read(Path.of(theirFile)), Contents.read(Path.of(ourFile)));
      assertContinues(Path.of(theirFile), ours, mark, loop);
      Path packed = folder.resolve("packed");
      metastore("snapshot", "save", packed, "--endpoints=127.0.0.1:" + node.port());
      assertContinues(packed, ours, mark, loop);

      etcdctl(node.port(), "user", "add", "root:secret");
      etcdctl(node.port(), "user", "grant-role", "root", "root");
      etcdctl(node.port(), "role", "add", "reader");
      etcdctl(node.port(), "role", "grant-permission", "reader", "read", "a", "b");
      String endpoint = "--endpoints=127.0.0.1:" + node.port();
      metastore("role", "allow", "reader", "snapshot", endpoint);
      metastore("quota", "set", "/team/", "--keys=5", endpoint);
      String role = etcdctl(node.port(), "role", "get", "reader");
      etcdctl(node.port(), "auth", "enable");
      etcdctl(node.port(), "--user=root:secret", "snapshot", "save", ourFile);
      String tool =
          (KnownDifference.OLD_ETCD ? ETCDCTL : ETCDCTL.resolveSibling("etcdutl")).toString();
      String status = run(tool, "snapshot", "status", ourFile, "-w", "json");
      try (EtcdFile file = EtcdFile.open(Path.of(ourFile), true)) {
        assertTrue(
            status.contains("\"hash\":" + Integer.toUnsignedString(file.hash()) + ","), status);
      }
      Path restoredFolder = folder.resolve("restored");
      run(
          tool,
          "snapshot",
          "restore",
          ourFile,
          "--data-dir=" + restoredFolder.resolve("etcd"),
          "--name=etcd",
          "--initial-cluster=etcd=http://127.0.0.1:1",
          "--initial-advertise-peer-urls=http://127.0.0.1:1");
      try (EtcdDirectory made = EtcdDirectory.open(restoredFolder.resolve("etcd"))) {
        BackupHeader kept = made.contents().header();
        assertEquals(5, kept.getQuotas().getQuotas(0).getLimits().getKeysMax());
        assertEquals(List.of("snapshot"), kept.getRoles(0).getMetastoreOperationsList());
        assertTrue(kept.getRevisionMicros() > 0);
      }
      try (Etcd restored = ReferenceEtcd.start(restoredFolder);
          Subject again = new Subject("restored", restored.port(), loop.group())) {
        etcdctl(restored.port(), "--user=root:secret", "auth", "disable");
        assertEquals(role, etcdctl(restored.port(), "role", "get", "reader"));
        assertSameHistory(theirs, again, mark);
      }
    }
  }
}
