package io.metastore.core.backup.send;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryPool;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.CountingEngine;
import io.metastore.core.Engines;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.backup.store.StoreWriter;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SnapshotSenderTest {
  private static final int HASH_BYTES = 32;
  private static final int REVISION = 201;
  private static final int VALUE_BYTES = 20_000;
  private static final SnapshotRequest ETCD = SnapshotRequest.getDefaultInstance();

  @TempDir Path folder;
  private CountingEngine engine;
  private PublishedStore store;
  private SnapshotSender sender;

  @BeforeEach
  void open() throws IOException {
    engine = new CountingEngine(Engines.open(folder.resolve("store")));
    fill();
    store = PublishedStore.open(engine);
    // The values exceed the memory, and no temporary file can be made.
    sender =
        new SnapshotSender(
            "test",
            this::ownView,
            () -> 1,
            folder.resolve("absent"),
            MemoryPool.of(256 << 10),
            NodeMetrics.NONE);
  }

  private PublishedView ownView() {
    return new PublishedView(store.state(), engine.view());
  }

  /** Writes two versions of each key, against the order of the keys. */
  private void fill() throws IOException {
    Random random = new Random(1);
    BackupHeader header =
        BackupHeader.newBuilder()
            .setRevision(REVISION)
            .setCompactedRevision(-1)
            .setPurgedRevision(-1)
            .build();
    try (StoreWriter writer = new StoreWriter(engine, header)) {
      for (int revision = 2; revision <= REVISION; revision++) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        KeyValue.Builder key =
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("key" + (999 - revision / 2)))
                .setCreateRevision(revision - revision % 2)
                .setModRevision(revision)
                .setVersion(1 + revision % 2)
                .setValue(ByteString.copyFrom(value));
        writer.version(BackupVersion.newBuilder().setKeyValue(key).build());
      }
      var _ = writer.finish();
    }
  }

  @AfterEach
  void close() {
    sender.close();
    store.close();
    assertEquals(0, engine.openViews());
    engine.close();
  }

  @Test
  void piecesAreAFileAndItsHash() throws Exception {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (SnapshotStream snapshot = sender.open(ETCD, EtcdFileBuilder.STORAGE_VERSION)) {
      SnapshotResponse piece = snapshot.next().join();
      long size = piece.getRemainingBytes() + piece.getBlob().size();
      while (piece.getBlob().size() != HASH_BYTES) {
        piece.getBlob().writeTo(file);
        assertEquals(size, file.size() + piece.getRemainingBytes());
        piece = snapshot.next().join();
      }
      assertEquals(size, file.size());
      assertArrayEquals(
          MessageDigest.getInstance("SHA-256").digest(file.toByteArray()),
          piece.getBlob().toByteArray());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allVersionsAreSentWithoutACopyOnTheDisk(boolean ownFormat) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    SnapshotRequest request = SnapshotRequest.newBuilder().setMetastoreFormat(ownFormat).build();
    try (SnapshotStream snapshot = sender.open(request, EtcdFileBuilder.STORAGE_VERSION)) {
      SnapshotResponse piece;
      do {
        piece = snapshot.next().join();
        piece.getBlob().writeTo(bytes);
      } while (!SnapshotStream.isLast(piece));
    }
    Path file = Files.write(folder.resolve("snapshot"), bytes.toByteArray());
    try (PublishedView view = store.acquire();
        EtcdFile etcd = ownFormat ? null : EtcdFile.open(file, true)) {
      BackupSource sent = etcd == null ? BackupFile.open(file) : etcd;
      assertEquals(REVISION, sent.header().getRevision());
      assertEquals(versions(new StoreSource(view, 1)), versions(sent));
    }
    assertTrue(bytes.size() < 1.3 * REVISION * VALUE_BYTES, "pages are well filled");
  }

  private static Set<BackupVersion> versions(BackupSource source) throws IOException {
    Set<BackupVersion> versions = new HashSet<>();
    source.copyTo(
        new BackupSink() {
          @Override
          public void lease(BackupLease lease) {}

          @Override
          public void version(BackupVersion version) {
            versions.add(version);
          }
        });
    return versions;
  }

  @Test
  void stuckClientLosesItsView() {
    try (SnapshotStream snapshot = sender.open(ETCD, "3.6.0", Duration.ZERO)) {
      var _ = snapshot.next().join();
      Await.until("only the published view is open", () -> engine.openViews() == 1);
      Throwable failure = assertThrows(CompletionException.class, snapshot.next()::join);
      assertTrue(failure.toString().contains("has taken nothing"), failure::toString);
    }
  }

  private static void assertRefused(ErrorCode code, SnapshotStream snapshot) {
    CompletionException refusal =
        assertThrows(CompletionException.class, () -> snapshot.next().join());
    assertEquals(code, assertInstanceOf(MetastoreException.class, refusal.getCause()).code());
  }

  @Test
  void oneSnapshotTooManyIsRefusedUntilAnotherEnds() {
    List<SnapshotStream> open = new ArrayList<>();
    for (int i = 0; i < SnapshotSender.SNAPSHOTS_MAX; i++) {
      open.add(sender.open(ETCD, EtcdFileBuilder.STORAGE_VERSION));
    }
    assertRefused(
        ErrorCode.REQUEST_TOO_MANY_REQUESTS, sender.open(ETCD, EtcdFileBuilder.STORAGE_VERSION));
    open.getFirst().close();
    Await.until(
        "there is room again",
        () -> {
          try (SnapshotStream next = sender.open(ETCD, EtcdFileBuilder.STORAGE_VERSION)) {
            return !next.next().isCompletedExceptionally();
          }
        });
    open.forEach(SnapshotStream::close);
  }

  @Test
  void closedSenderEndsItsSnapshots() {
    SnapshotStream snapshot = sender.open(ETCD, EtcdFileBuilder.STORAGE_VERSION);
    var _ = snapshot.next().join();
    sender.close();
    assertRefused(ErrorCode.STOPPED, snapshot);
    snapshot.close();
  }

  @Test
  void closingInterruptsASnapshotThatBlocks() throws Exception {
    CountDownLatch blocked = new CountDownLatch(1);
    AtomicBoolean interrupted = new AtomicBoolean();
    var written =
        sender.write(
            new OutputStream() {
              @Override
              public void write(int one) throws IOException {
                blocked.countDown();
                try {
                  var _ = new CountDownLatch(1).await(30, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                  interrupted.set(true);
                }
                throw new IOException("blocked");
              }
            });
    blocked.await();
    sender.close();
    assertTrue(interrupted.get());
    assertInstanceOf(MetastoreException.class, written.exceptionNow());
  }
}
