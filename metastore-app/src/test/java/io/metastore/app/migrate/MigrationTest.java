package io.metastore.app.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.api.ConnectOptions;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.client.RemoteCluster;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.tools.migrate.LeaseCopy;
import io.metastore.tools.migrate.Migration;
import io.metastore.tools.migrate.MigrationException;
import io.metastore.tools.migrate.MigrationProgress;
import io.metastore.tools.migrate.Mirror;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migration between two servers in this process, and from etcd. */
@Tag("long")
final class MigrationTest {
  private static final Duration LEASE_TIME = Duration.ofSeconds(1000);

  @TempDir private Path temp;
  private final List<String> steps = new ArrayList<>();
  private OurNode source;
  private OurNode target;
  private ManagedChannel old;
  private ManagedChannel copy;
  private Runnable beforeFence = () -> {};
  private Runnable afterPiece = () -> {};

  private final MigrationProgress progress =
      new MigrationProgress() {
        @Override
        public void step(String text) {
          steps.add(text);
          if (text.startsWith("The source takes no more changes")) {
            beforeFence.run();
          }
        }

        @Override
        public void lag(long revision, long newest) {}

        @Override
        public void copied(long versions) {
          afterPiece.run();
        }
      };

  @BeforeEach
  void start() throws Exception {
    source = OurNode.start(Files.createDirectory(temp.resolve("source")), "memory");
    target = OurNode.start(Files.createDirectory(temp.resolve("target")), "memory");
    old = channel(source.port());
    copy = channel(target.port());
  }

  @AfterEach
  void stop() {
    old.shutdownNow();
    copy.shutdownNow();
    source.close();
    target.close();
  }

  private static ManagedChannel channel(int port) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
  }

  private static ConnectOptions options(int port) {
    return ConnectOptions.to("http://127.0.0.1:" + port);
  }

  private Migration migration() throws Exception {
    return migration(options(source.port()), options(target.port()));
  }

  private Migration migration(ConnectOptions from, ConnectOptions to) throws Exception {
    return Migration.between(from, to, temp, (received, remaining) -> {}, progress);
  }

  private boolean isEqual() throws Exception {
    try (Migration migration = migration()) {
      return migration.verify();
    }
  }

  private static PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private static long put(ManagedChannel server, String key) {
    return KVGrpc.newBlockingStub(server)
        .withWaitForReady()
        .put(put(key, 5))
        .getHeader()
        .getRevision();
  }

  private void putTogether(int bytes) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : List.of("x", "y", "z")) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(key, bytes)));
    }
    var _ = KVGrpc.newBlockingStub(old).txn(txn.build());
  }

  @Test
  void aSourceWhoseRevisionHasJumpedIsCopiedAnew() throws Exception {
    put(old, "a");
    var forced =
        Map.of("force-new-cluster", "true", "listen-client-urls", "http://" + source.endpoint());
    try (Migration migration = migration()) {
      assertTrue(migration.verify(), steps::toString);
      source.close();
      source = OurNode.startReady(temp.resolve("source"), "memory", forced);
      assertTrue(
          assertTimeoutPreemptively(Duration.ofMinutes(2), migration::verify), steps::toString);
    }
  }

  @Test
  void writesMoveAtTheCutOver() throws Exception {
    put(old, "a");
    assertTrue(isEqual(), steps::toString);
    long lease =
        LeaseGrpc.newBlockingStub(old)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(100).build())
            .getID();
    var _ = KVGrpc.newBlockingStub(old).put(put("leased", 5).toBuilder().setLease(lease).build());
    putTogether(400_000);
    assertEquals(
        Status.Code.FAILED_PRECONDITION,
        assertThrows(StatusRuntimeException.class, () -> put(copy, "a")).getStatus().getCode());
    assertTrue(isEqual(), steps::toString);
    try (Migration migration = migration()) {
      assertTrue(migration.cutOver(false, LEASE_TIME), steps::toString);
      assertTrue(migration.cutOver(false, LEASE_TIME), steps::toString);
    }
    assertThrows(StatusRuntimeException.class, () -> put(old, "a"));
    assertEquals(5, put(copy, "a"));
    LeaseTimeToLiveRequest question = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    Await.until(
        "the lease lives longer than its TTL",
        () -> LeaseGrpc.newBlockingStub(copy).leaseTimeToLive(question).getTTL() > 100);
    Migration.fence(options(source.port()), false, progress);
    assertEquals(5, put(old, "a"));
  }

  @Test
  void aDividedRevisionIsCompleted() throws Exception {
    put(old, "a");
    assertTrue(isEqual(), steps::toString);
    putTogether(5);
    long id =
        MaintenanceGrpc.newBlockingStub(old)
            .status(StatusRequest.getDefaultInstance())
            .getHeader()
            .getClusterId();
    KeyValue first =
        KVGrpc.newBlockingStub(old)
            .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("x")).build())
            .getKvs(0);
    try (RemoteCluster cluster =
        new RemoteCluster("new cluster", options(target.port()), progress::step)) {
      Mirror.of(cluster, id)
          .add(
              MirrorPiece.newBuilder()
                  .setRevision(first.getModRevision())
                  .setPartial(true)
                  .addVersions(BackupVersion.newBuilder().setKeyValue(first)));
    }
    assertTrue(isEqual(), steps::toString);
  }

  @Test
  void aCompactedSourceIsCopiedAnew() throws Exception {
    put(old, "a");
    assertTrue(isEqual(), steps::toString);
    put(old, "a");
    long newest = put(old, "b");
    compactSource(newest);
    steps.clear();
    assertTrue(isEqual(), steps::toString);
    assertTrue(
        steps.getFirst().contains("compacted revisions that were not copied"), steps::toString);
  }

  @Test
  void aCompactionJustBeforeTheCutOverIsCopied() throws Exception {
    long oldest = putThreeVersions();
    assertTrue(isEqual(), steps::toString);
    compactSource(oldest);

    try (Migration migration = migration()) {
      assertTrue(migration.cutOver(false, LEASE_TIME), steps::toString);
    }

    assertCopyBeginsAt(oldest);
  }

  @Test
  void aCompactionOfEtcdDuringTheCutOverIsCopied() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    try (Etcd etcd = Etcd.start(temp.resolve("etcd"))) {
      old.shutdownNow();
      old = channel(etcd.port());
      long oldest = putThreeVersions();
      beforeFence = () -> compactSource(oldest);

      try (Migration migration = migration(options(etcd.port()), options(target.port()))) {
        assertTrue(migration.cutOver(false, LEASE_TIME), steps::toString);
      }

      assertCopyBeginsAt(oldest);
    }
  }

  @Test
  void aCompactionOfMetaStoreDuringTheCutOverIsNoDifference() throws Exception {
    long oldest = putThreeVersions();
    beforeFence = () -> compactSource(oldest);

    try (Migration migration = migration()) {
      assertTrue(migration.cutOver(true, LEASE_TIME), steps::toString);
    }

    assertCopyBeginsAt(oldest);
  }

  /** Returns the revision of the second version. */
  private long putThreeVersions() {
    put(old, "a");
    long second = put(old, "a");
    put(old, "a");
    return second;
  }

  private void compactSource(long revision) {
    var _ =
        KVGrpc.newBlockingStub(old)
            .compact(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  private void assertCopyBeginsAt(long oldest) {
    KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(copy);
    RangeRequest.Builder read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    assertEquals(1, keys.range(read.setRevision(oldest).build()).getCount());
    RangeRequest tooOld = read.setRevision(oldest - 1).build();
    assertEquals(
        Status.Code.OUT_OF_RANGE,
        assertThrows(StatusRuntimeException.class, () -> keys.range(tooOld)).getStatus().getCode());
  }

  @Test
  void leasesThatAreGrantedDuringAComparisonAreNoDifference() throws Exception {
    put(old, "a");
    assertTrue(isEqual(), steps::toString);
    AtomicBoolean compared = new AtomicBoolean();
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> granting = clients.submit(() -> grantUntil(compared));
      try {
        assertTrue(isEqual(), steps::toString);
      } finally {
        compared.set(true);
      }
      granting.get();
    }
  }

  private void grantUntil(AtomicBoolean ended) {
    while (!ended.get()) {
      grant();
    }
  }

  private long grant() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(LEASE_TIME.toSeconds()).build();
    return LeaseGrpc.newBlockingStub(old).leaseGrant(grant).getID();
  }

  @Test
  void aLeaseThatOnlyOneClusterHasIsADifference() throws Exception {
    put(old, "a");
    grant();
    long revoked = grant();
    assertTrue(isEqual(), steps::toString);
    var _ =
        LeaseGrpc.newBlockingStub(old)
            .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(revoked).build());
    long granted = grant();

    try (RemoteCluster from = new RemoteCluster("source", options(source.port()), progress::step);
        RemoteCluster to =
            new RemoteCluster("new cluster", options(target.port()), progress::step)) {
      Mirror mirror = Mirror.of(to, from.status().getHeader().getClusterId());
      assertEquals(Set.of(revoked, granted), new LeaseCopy(from, mirror).differences());
    }
  }

  @Test
  void aTargetWithUsersIsRefusedWithTheRemedy() {
    put(old, "a");
    var root = AuthUserAddRequest.newBuilder().setName("root").setPassword("secret");
    var _ = AuthGrpc.newBlockingStub(copy).withWaitForReady().userAdd(root.build());

    String refusal = assertThrows(MigrationException.class, this::isEqual).toString();

    assertTrue(refusal.contains("new cluster without users. Start it without"), refusal);
  }

  @Test
  void usersMoveWithTheirPasswords() throws Exception {
    closeSource();
    try (Migration migration = migrationAsRoot()) {
      assertTrue(migration.verify(), steps::toString);
      assertTrue(migration.cutOver(true, LEASE_TIME), steps::toString);
    }
    assertTrue(isTargetClosed());
    assertThrows(StatusRuntimeException.class, () -> put(copy, "a"));
  }

  private void closeSource() {
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(old);
    var _ =
        auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  private boolean isTargetClosed() {
    return AuthGrpc.newBlockingStub(copy)
        .authStatus(AuthStatusRequest.getDefaultInstance())
        .getEnabled();
  }

  private Migration migrationAsRoot() throws Exception {
    return migration(
        options(source.port()).asUser("root", "secret"),
        options(target.port()).asUser("root", "secret"));
  }

  @Test
  void theTargetIsClosedBeforeItGetsAKey() throws Exception {
    put(old, "a");
    closeSource();
    List<Boolean> closed = new ArrayList<>();
    afterPiece = () -> closed.add(isTargetClosed());
    try (Migration migration = migrationAsRoot()) {
      assertTrue(migration.verify(), steps::toString);
    }
    assertEquals(Set.of(true), Set.copyOf(closed));
  }

  @Test
  void theTargetIsClosedWhenItsSourceIs() throws Exception {
    put(old, "a");
    assertTrue(isEqual());
    closeSource();
    try (Migration migration = migrationAsRoot()) {
      assertTrue(migration.verify(), steps::toString);
    }
    assertTrue(isTargetClosed());
  }

  @Test
  void aRunningCopyClosesTheTargetToo() throws Exception {
    put(old, "a");
    assertTrue(isEqual());
    closeSource();
    try (Migration migration = migrationAsRoot();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> following =
          threads.submit(
              () -> {
                migration.follow();
                return true;
              });
      try {
        Await.until("the target is closed", this::isTargetClosed);
      } finally {
        following.cancel(true);
      }
    }
  }
}
