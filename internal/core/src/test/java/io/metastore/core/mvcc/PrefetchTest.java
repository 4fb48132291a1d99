package io.metastore.core.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a prefetch does no harm to its caller, which may be the apply thread. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PrefetchTest {
  private BooleanSupplier probe = () -> false;
  private int gets;

  private final class EmptyView implements StorageView {
    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      gets++;
      return Optional.empty();
    }

    @Override
    public boolean isCached(Keyspace keyspace, byte[] key) {
      return probe.getAsBoolean();
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private Prefetch prefetch(Executor threads) {
    return new Prefetch(new EmptyView(), threads, 2, key -> false);
  }

  private void fetchTwoKeys(Executor threads) {
    Prefetch records = prefetch(threads);
    records.addKey(new byte[] {1});
    records.addKey(new byte[] {2});
    // In a future, because JUnit ends the whole run at an OutOfMemoryError.
    CompletableFuture.runAsync(records::run, Runnable::run).join();
  }

  @Test
  void failedProbeCountsAsAMiss() {
    probe =
        () -> {
          throw new StorageException("the engine of this test fails");
        };
    fetchTwoKeys(Runnable::run);
    assertEquals(2, gets);
  }

  @Test
  void withoutThreadsTheReadsAreLeftToTheCaller() {
    fetchTwoKeys(
        task -> {
          throw new RejectedExecutionException("the pool of this test is full");
        });
    fetchTwoKeys(
        task -> {
          throw new OutOfMemoryError("no thread in this test");
        });
    assertEquals(0, gets);
  }

  @Test
  void copiesOfLongKeysAreBounded() {
    Prefetch records = prefetch(Runnable::run);
    for (byte i = 0; i < 20; i++) {
      byte[] key = new byte[256 << 10];
      key[0] = i;
      records.addKey(key);
      records.addRange(ByteString.copyFrom(key), ByteString.copyFromUtf8("z"), false);
    }
    assertEquals(8, records.size());
  }
}
