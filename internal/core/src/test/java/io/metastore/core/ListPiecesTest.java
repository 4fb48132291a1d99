package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.memory.MemoryPool;
import io.metastore.core.count.CountLimits;
import io.metastore.core.count.CountStep;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of large replies whose pieces are read on other threads, over a count index. */
final class ListPiecesTest {
  private static final int MIB = 1 << 20;
  private static final int KEYS = 400;
  private static final CountLimits LIMITS = new CountLimits(2, 8, 4, 1000, 1000, MIB);

  private final StoreRig rig;

  ListPiecesTest(@TempDir Path directory) throws IOException {
    rig = new StoreRig(directory);
    for (int i = 0; i < KEYS; i++) {
      var _ = rig.consensus.propose(Texts.put(key(i), "v".repeat(100 * i)), TIMEOUT);
    }
    CountStep step;
    do {
      try (PublishedView view = rig.published.acquire()) {
        step = CountStep.next(view, LIMITS);
      }
      rig.machine.applyMaintenance(step.batch());
    } while (!step.complete());
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private static String key(int number) {
    return "k%03d".formatted(number);
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "5000000, 2", "64000000, 2", "0, 1", "64000000, 1"})
  @Tag("long")
  void theReplyIsThatOfOneScan(long recordBytes, int threads) throws IOException {
    Random random = new Random(recordBytes + threads);
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      MemoryPool records = MemoryPool.of(recordBytes);
      MemoryPool turns = MemoryPool.of(4 * MIB);
      LargeReplies replies =
          new LargeReplies(
              pool,
              Runnable::run,
              new LargeReplies.Limits(
                  records, turns, MemoryPool.of(0), MemoryPool.of(0), MIB, 64 * MIB));
      ReplicatedStore store = rig.withLargeRequests(replies, 64 * MIB);
      for (int round = 0; round < 30; round++) {
        RangeRequest range =
            Texts.range(key(random.nextInt(KEYS / 2)), key(KEYS / 2 + random.nextInt(KEYS)))
                .setSerializable(true)
                .setSortOrder(random.nextInt(3) == 0 ? SortOrder.DESCEND : SortOrder.NONE)
                .setKeysOnly(random.nextInt(4) == 0)
                .setLimit(random.nextInt(5) == 0 ? random.nextInt(KEYS) : 0)
                .setRevision(random.nextInt(4) == 0 ? 1 + random.nextInt(KEYS) : 0)
                .setMaxModRevision(random.nextInt(4) == 0 ? random.nextInt(KEYS) : 0)
                .build();
        ByteString.Output sent = ByteString.newOutput();
        try (OpenResponse<RangeResponse> open =
            store.openRange(range, TIMEOUT, ReplyReader.LOCAL).join()) {
          open.writeTo(sent);
          assertEquals(open.size(), sent.size());
        }
        ByteString expected = store.range(range, TIMEOUT).join().toByteString();
        assertTrue(expected.equals(sent.toByteString()), range::toString);
      }
      assertEquals(List.of(0L, 0L), List.of(records.bytes(), turns.bytes()));
    }
  }
}
