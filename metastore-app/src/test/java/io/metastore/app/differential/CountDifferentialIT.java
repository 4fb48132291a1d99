package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.app.ServerProcess;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Comparison of ranges with etcd's in a store that is large enough for the count index. The random
 * programs of {@link DifferentialIT} have too few keys for it.
 */
final class CountDifferentialIT {
  private static final int KEYS = 6000;
  private static final int ROUNDS = 20;
  private static final String BUILT = "count index built";

  @TempDir(factory = MemoryFolder.class)
  private Path folder;

  private final long seed = Seed.of("CountDifferentialIT");
  private final Random random = new Random(seed);
  private long compacted = 1;
  private long newest = 1;

  @Test
  @DisplayName("21: counts, orders, filters and limits after a compaction, a kill and a restore")
  void rangesOfALargeStoreAreThoseOfEtcd() throws Exception {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
    Path original = Files.createDirectory(folder.resolve("original"));
    Path restored = Files.createDirectory(folder.resolve("restored"));
    Path snapshot = folder.resolve("snapshot");
    try (ClientLoop loop = new ClientLoop();
        Etcd etcd = ReferenceEtcd.start(folder);
        Subject theirs = new Subject("etcd", etcd.port(), loop.group())) {
      int port;
      try (ServerProcess server = ServerProcess.start(original, "--storage=rocksdb");
          Subject ours = new Subject("ours", server.clientPort(), loop.group())) {
        Both both = new Both(theirs, ours);
        for (int round = 0; round < 60; round++) {
          both.compare(puts().build());
        }
        // A long list of keys makes the member build its key index.
        both.compare(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1]))
                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                .setKeysOnly(true)
                .build());
        server.awaitLine(BUILT);
        run(both);
        // A physical compaction flushes, so the restart finds an index that is behind the log.
        compact(both, true);
        run(both);
        compact(both, false);
        port = server.clientPort();
        server.kill();
      }
      try (ServerProcess server = ServerProcess.restart(original, port, "--storage=rocksdb");
          Subject ours = new Subject("killed", port, loop.group())) {
        run(new Both(theirs, ours));
        SnapshotIT.metastore("snapshot", "save", snapshot, "--endpoints=" + server.endpoint());
      }
      SnapshotIT.metastore(
          "snapshot",
          "restore",
          "--keep-revision",
          snapshot,
          "--storage=memory",
          "--data-dir=" + restored.resolve("data"));
      try (ServerProcess server = ServerProcess.start(restored, "--storage=memory");
          Subject ours = new Subject("restored", server.clientPort(), loop.group())) {
        server.awaitLine(BUILT);
        run(new Both(theirs, ours));
      }
    }
  }

  /** The two servers. */
  private final class Both {
    private final Subject theirs;
    private final Subject ours;

    Both(Subject theirs, Subject ours) {
      this.theirs = theirs;
      this.ours = ours;
    }

    /** Sends a request that must succeed, compares the responses, and returns etcd's. */
    Message compare(Message request) {
      CompletableFuture<Answer> found = ours.call(request);
      Answer expected = theirs.call(request).join();
      assertEquals(
          Canonical.OF_BOTH_PRODUCTS.of(request, expected),
          Canonical.OF_BOTH_PRODUCTS.of(request, found.join()),
          () -> "seed " + seed + ": " + Answer.print(request));
      newest = expected.revision();
      return assertInstanceOf(Answer.Response.class, expected).message();
    }
  }

  private void compact(Both both, boolean physical) {
    compacted = newest - 10;
    both.compare(
        CompactionRequest.newBuilder().setRevision(compacted).setPhysical(physical).build());
  }

  private void run(Both both) {
    for (int round = 0; round < ROUNDS; round++) {
      both.compare(range().setRevision(compacted).setCountOnly(true).build());
      both.compare(anyRead().build());
      both.compare(anyRead().build());
      readPages(both);
      TxnRequest.Builder txn = random.nextInt(3) == 0 ? delete() : puts();
      txn.addSuccessBuilder().setRequestRange(range().setCountOnly(true));
      txn.addSuccessBuilder().setRequestRange(anyRead());
      both.compare(txn.build());
    }
  }

  /** Reads some pages of a list at one revision. Other members might answer the skipped ones. */
  private void readPages(Both both) {
    boolean descending = random.nextBoolean();
    RangeRequest.Builder request =
        range()
            .setRevision(anyRevision())
            .setLimit(20)
            .setSortOrder(descending ? SortOrder.DESCEND : SortOrder.NONE);
    for (int pages = 0; pages < 3; pages++) {
      RangeResponse page = (RangeResponse) both.compare(request.build());
      if (!page.getMore()) {
        return;
      }
      ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
      int skipped = random.nextInt(3) * 40;
      int number = Integer.parseInt(last.substring(1).toStringUtf8()) - 2 * KEYS;
      if (descending) {
        request.setRangeEnd(key(number - skipped));
      } else {
        request.setKey(key(number + skipped).concat(ByteString.copyFrom(new byte[1])));
      }
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("k" + (2 * KEYS + number));
  }

  private TxnRequest.Builder puts() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int number : random.ints(0, KEYS).distinct().limit(100).toArray()) {
      // Only large values get blocks of the key index.
      int padding = number < KEYS / 4 ? 60 : 400;
      ByteString value = ByteString.copyFromUtf8("v".repeat(padding) + random.nextInt(KEYS));
      txn.addSuccessBuilder()
          .setRequestPut(PutRequest.newBuilder().setKey(key(number)).setValue(value));
    }
    return txn;
  }

  private TxnRequest.Builder delete() {
    int from = random.nextInt(KEYS);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder()
        .setRequestDeleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(key(from))
                .setRangeEnd(key(from + 1 + random.nextInt(300))));
    return txn;
  }

  /** Returns a range of many spans, which may have no end. */
  private RangeRequest.Builder range() {
    int from = random.nextInt(KEYS / 2);
    ByteString to = key(from + KEYS / 4 + random.nextInt(KEYS / 2));
    return RangeRequest.newBuilder()
        .setKey(key(from))
        .setRangeEnd(random.nextInt(4) == 0 ? ByteString.copyFrom(new byte[1]) : to);
  }

  private long anyRevision() {
    return random.nextLong(compacted, newest + 1);
  }

  private RangeRequest.Builder anyRead() {
    RangeRequest.Builder request =
        range()
            .setRevision(random.nextBoolean() ? 0 : anyRevision())
            .setLimit(random.nextInt(12) == 0 ? 0 : 1 + random.nextInt(40))
            .setSortOrderValue(random.nextInt(SortOrder.DESCEND_VALUE + 1))
            .setSortTargetValue(
                random.nextBoolean() ? 0 : random.nextInt(SortTarget.VALUE_VALUE + 1))
            .setKeysOnly(random.nextInt(3) == 0);
    return switch (random.nextInt(8)) {
      case 0 -> request.setMinModRevision(anyRevision());
      case 1 -> request.setMaxModRevision(anyRevision());
      case 2 -> request.setMinCreateRevision(anyRevision());
      case 3 -> request.setMaxCreateRevision(anyRevision());
      default -> request;
    };
  }
}
