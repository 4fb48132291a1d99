package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.core.count.CountIndex;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.support.ForwardingEngine;
import io.metastore.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A store of an earlier release gets the count index while its member serves clients. */
final class CountIndexIT {
  /** Number of keys that the test adds before those of a fixture, and also after them. */
  private static final int KEYS = 800;

  private static final ByteString FROM = ByteString.copyFromUtf8("!1010");
  private static final ByteString TO = ByteString.copyFromUtf8("~1790");

  @TempDir Path temp;

  @ParameterizedTest
  @MethodSource("io.metastore.raft.Fixture#all")
  void aMemberServesBeforeItHasTheIndexAndCountsItsOldHistoryWithIt(Fixture fixture)
      throws Exception {
    RecordedAnswers answers =
        new RecordedAnswers(fixture.unpack("single/answers", temp.resolve("answers")));
    Path data = fixture.unpack("single/killed", temp.resolve("data"));
    HeldIndex engines = new HeldIndex(Nodes.provider(fixture.engine()));
    try (Node node = Nodes.startReady(engines.in(fixture.alone(1, data)))) {
      StoredDataIT.disarm(node);
      fill(node);
    }
    try (Node node = Nodes.startReady(engines.in(fixture.alone(1, data)))) {
      long newest = Nodes.put(node, "new", "release");
      assertCounts(node, answers, newest);
      assertFalse(engines.hasIndex());

      engines.released.countDown();
      Await.until("the index is built", engines::hasIndex);
      assertCounts(node, answers, newest);
    }
  }

  private static void fill(Node node) throws Exception {
    List<CompletableFuture<PutResponse>> puts = new ArrayList<>();
    for (int number = 1000; number < 1000 + KEYS; number++) {
      puts.add(Nodes.putAsync(node, "!" + number, "v"));
      puts.add(Nodes.putAsync(node, "~" + number, "v"));
    }
    for (CompletableFuture<PutResponse> put : puts) {
      Nodes.get(put);
    }
  }

  private static void assertCounts(Node node, RecordedAnswers answers, long newest)
      throws Exception {
    for (long revision = RecordedAnswers.COMPACTED; revision <= answers.revision(); revision++) {
      assertEquals(answers.keys(revision), count(node, revision), "at revision " + revision);
    }
    assertEquals(answers.keys(answers.revision()) + 2 * (KEYS - 10) + 1, count(node, newest));
  }

  private static long count(Node node, long revision) throws Exception {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(FROM)
            .setRangeEnd(TO)
            .setRevision(revision)
            .setCountOnly(true)
            .build();
    RangeResponse response = Nodes.read(() -> node.store().range(request, TIMEOUT));
    return response.getCount();
  }

  /** Provider of engines in which the first step of the index waits for the test. */
  private static final class HeldIndex implements StorageEngineProvider {
    private final StorageEngineProvider provider;
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile @Nullable StorageEngine opened;

    HeldIndex(StorageEngineProvider provider) {
      this.provider = provider;
    }

    NodeOptions in(NodeOptions options) {
      return new NodeOptions(
          options.member(),
          new EngineOptions(this, Map.of()),
          options.cluster(),
          options.tuning(),
          options.maintenance(),
          options.serverVersion(),
          options.metrics());
    }

    /** Returns true if most of the counted keys are in whole spans. */
    boolean hasIndex() {
      try (StorageView view = Objects.requireNonNull(opened).view()) {
        return CountIndex.of(view)
            .flatMap(index -> index.within(KeyRange.of(FROM.toByteArray(), TO.toByteArray())))
            .filter(spans -> spans.keys() > KEYS)
            .isPresent();
      }
    }

    @Override
    public String name() {
      return provider.name();
    }

    @Override
    public String version() {
      return provider.version();
    }

    @Override
    public void restore(Path checkpoint, Path directory) {
      provider.restore(checkpoint, directory);
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      StorageEngine engine = provider.open(options);
      opened = engine;
      return new ForwardingEngine(engine) {
        @Override
        public StorageView view() {
          return new HeldView(super.view(), released);
        }
      };
    }
  }

  /** View that holds up the search for the rows of an old index, with which a new one begins. */
  private record HeldView(StorageView view, CountDownLatch released) implements StorageView {
    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      return view.get(keyspace, key);
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      if (keyspace == Keyspace.META && range.equals(KeyRange.prefix(StoreMeta.countPrefix()))) {
        try {
          released.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
      return view.scan(keyspace, range, direction);
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
