package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseStatus;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migration from etcd and back under load, by the scripts of the manual. Meanwhile both servers and
 * the migration itself are killed.
 */
@Tag("loads")
final class MigrationIT {
  private static final Path SCRIPTS = Path.of("../examples/migration").toAbsolutePath();
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  /** Number of writes between two faults. */
  private static final int WRITES = Integer.getInteger("metastore.it.migration-writes", 500);

  @TempDir private Path temp;
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private ServerProcess etcd(int port) throws IOException {
    Path folder = Files.createDirectories(temp.resolve("etcd"));
    String peer = "http://127.0.0.1:" + ServerProcess.peerPort(folder);
    ServerProcess etcd =
        ServerProcess.launchEtcd(
            folder,
            port,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=default=" + peer,
            "--unsafe-no-fsync",
            "--logger=zap");
    open.add(etcd);
    return etcd;
  }

  private static String url(ServerProcess server) {
    return "http://" + server.endpoint();
  }

  private Process migrate(ServerProcess from, ServerProcess to) throws IOException {
    Process migration =
        Command.prepare(
                temp,
                Map.of(),
                Command.metastore("migrate", "--from=" + url(from), "--to=" + url(to)))
            .redirectErrorStream(true)
            .redirectOutput(temp.resolve("migration").toFile())
            .start();
    open.add(() -> Command.kill(migration));
    return migration;
  }

  private Command script(String name, Map<String, String> settings) throws Exception {
    Map<String, String> environment = new TreeMap<>(settings);
    environment.put("PATH", "/usr/bin:/bin:" + Command.home().resolve("bin"));
    Command run = Command.run(temp, environment, SCRIPTS.resolve(name).toString());
    assertEquals(0, run.exitCode(), run::toString);
    return run;
  }

  private ManagedChannel channel(int port) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    open.add(channel::shutdownNow);
    return channel;
  }

  private static List<KeyValue> keys(ManagedChannel channel, long revision) {
    return KVGrpc.newBlockingStub(channel)
        .withWaitForReady()
        .range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision).build())
        .getKvsList();
  }

  private static long revision(ManagedChannel channel) {
    return KVGrpc.newBlockingStub(channel)
        .withWaitForReady()
        .range(RangeRequest.newBuilder().setKey(ALL).build())
        .getHeader()
        .getRevision();
  }

  private static StatusResponse status(ManagedChannel channel) {
    return MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
  }

  /** Returns the TTL and the keys of each lease. */
  private static Map<Long, String> leases(ManagedChannel channel) {
    Map<Long, String> leases = new TreeMap<>();
    LeaseGrpc.LeaseBlockingStub calls = LeaseGrpc.newBlockingStub(channel);
    for (LeaseStatus lease :
        calls.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
      LeaseTimeToLiveResponse found =
          calls.leaseTimeToLive(
              LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).setKeys(true).build());
      TreeSet<String> keys = new TreeSet<>();
      found.getKeysList().forEach(key -> keys.add(key.toStringUtf8()));
      leases.put(lease.getID(), found.getGrantedTTL() + " s " + keys);
    }
    return leases;
  }

  /** Ends the leases that could end by themselves before the next script copies the keys. */
  private static void revokeShortLeases(ManagedChannel channel) {
    for (Map.Entry<Long, String> lease : leases(channel).entrySet()) {
      if (!lease.getValue().startsWith(MigrationLoad.LONG_TTL + " s")) {
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease.getKey()).build();
        try {
          var _ = LeaseGrpc.newBlockingStub(channel).leaseRevoke(revoke);
        } catch (StatusRuntimeException e) {
          assertEquals(Status.Code.NOT_FOUND, e.getStatus().getCode(), "it has ended already");
        }
      }
    }
  }

  private static void assertSameHistory(ManagedChannel expected, ManagedChannel found) {
    long newest = revision(expected);
    assertEquals(newest, revision(found));
    assertEquals(leases(expected), leases(found));
    for (long revision = newest; revision > newest - 300; revision--) {
      List<KeyValue> keys;
      try {
        keys = keys(expected, revision);
      } catch (StatusRuntimeException e) {
        assertEquals(Status.Code.OUT_OF_RANGE, e.getStatus().getCode());
        long compacted = revision;
        assertThrows(StatusRuntimeException.class, () -> keys(found, compacted));
        return;
      }
      assertEquals(keys, keys(found, revision), "revision " + revision);
    }
  }

  @Test
  void clustersMoveToMetaStoreAndBackUnderLoad() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    Installed.require(Path.of("/usr/bin/etcdctl"), "etcd-client");
    ServerProcess etcd = etcd(FreePorts.next());
    Path folder = Files.createDirectory(temp.resolve("metastore"));
    ServerProcess metastore = ServerProcess.start(folder);
    open.add(metastore);
    ManagedChannel old = channel(etcd.clientPort());
    ManagedChannel copy = channel(metastore.clientPort());
    try (MigrationLoad load = MigrationLoad.on(etcd.clientPort(), Seed.of("MigrationIT"))) {
      awaitWrites(load);
      Process migration = migrate(etcd, metastore);
      // A part of the copy can not be read yet.
      Await.until("the copy has begun", () -> status(copy).getHeader().getRevision() > 1);
      etcd.kill();
      etcd = etcd(etcd.clientPort());
      awaitWrites(load);
      metastore.kill();
      metastore = ServerProcess.restart(folder, metastore.clientPort());
      open.add(metastore);
      awaitWrites(load);
      assertTrue(migration.isAlive(), () -> "it ended: " + migrationOutput());
      Command.kill(migration);
      awaitWrites(load);

      Command moved =
          script("to-metastore.sh", Map.of("ETCD", url(etcd), "METASTORE", url(metastore)));
      assertTrue(moved.output().contains("Equal at revision"), moved::toString);
    }
    assertSameHistory(old, copy);
    PutRequest put = PutRequest.newBuilder().setKey(ALL).build();
    assertThrows(StatusRuntimeException.class, () -> KVGrpc.newBlockingStub(old).put(put));
    var _ = KVGrpc.newBlockingStub(copy).put(put);
    revokeShortLeases(copy);
    List<KeyValue> last = keys(copy, 0);

    Path data = temp.resolve("new-etcd");
    int client = FreePorts.next();
    open.add(() -> endOf(data));
    script(
        "to-etcd.sh",
        Map.of(
            "METASTORE",
            url(metastore),
            "DATA",
            data.toString(),
            "CLIENT",
            "http://127.0.0.1:" + client,
            "PEER",
            "http://127.0.0.1:" + FreePorts.next()));
    ManagedChannel back = channel(client);
    assertEquals(last, keys(back, 0));
    var written = KVGrpc.newBlockingStub(back).put(put);
    assertEquals(revision(back), written.getHeader().getRevision());
  }

  private static void awaitWrites(MigrationLoad load) {
    long target = load.written() + WRITES;
    Await.until("writes", () -> load.written() >= target);
  }

  private String migrationOutput() {
    try {
      return Files.readString(temp.resolve("migration"));
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Ends the server that the script has started. */
  private static void endOf(Path data) throws IOException {
    Path file = Path.of(data + ".pid");
    if (Files.exists(file)) {
      ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
          .ifPresent(
              server -> {
                server.destroyForcibly();
                server.onExit().join();
              });
    }
  }
}
