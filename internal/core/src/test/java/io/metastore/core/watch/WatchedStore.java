package io.metastore.core.watch;

import com.google.protobuf.ByteString;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.SlowDisk;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.auth.AuthState;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.reply.ExpectedReplies;
import io.metastore.core.task.TaskScope;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * State machine and watch hub on the memory engine, without consensus. Compactions are simulated.
 */
final class WatchedStore implements PublishedViews, AutoCloseable {
  private static final int RESPONSE_BYTES_MAX = 2 << 20;

  private final SlowDisk engine;
  private final PublishedStore published;
  private final StateMachine machine;
  private final TaskScope scope = TaskScope.open("watched-store");
  private final WatchHub hub;
  private long index;
  private volatile long compacted;

  WatchedStore(Path directory, WatchHubOptions options) {
    this(directory, options, memory(Long.MAX_VALUE), WatchLimits.DEFAULT);
  }

  WatchedStore(
      Path directory, WatchHubOptions options, WatchMemory watchMemory, WatchLimits limits) {
    StorageEngineProvider memory =
        ServiceLoader.load(StorageEngineProvider.class).findFirst().orElseThrow();
    directory.toFile().mkdirs();
    engine = new SlowDisk(memory.open(new StorageOptions(directory, Map.of())));
    published = PublishedStore.open(engine, engine.readers());
    hub = WatchHub.open(this, WatchedStore::header, options, watchMemory, limits);
    machine =
        StateMachine.of(
            engine,
            published,
            LocalProposals.NONE,
            new ApplyListeners(List.of(hub), changes -> {}, changes -> {}, () -> {}),
            MemoryBudget.ofHeap());
    hub.start(scope);
  }

  static {
    // Core receives its engine from outside, so its module descriptor does not use the service.
    WatchedStore.class.getModule().addUses(StorageEngineProvider.class);
  }

  /** Returns memory that limits only the watchers, and with them a batch of events. */
  static WatchMemory memory(long watchesBytesMax) {
    return new WatchMemory(
        MemoryPool.of(watchesBytesMax), MemoryPool.of(16 << 20), MemoryPool.of(Long.MAX_VALUE));
  }

  /** Returns the limits of a real node, without periodic notices of progress. */
  static WatchHubOptions options() {
    return WatchHubOptions.of(Duration.ofHours(1), RESPONSE_BYTES_MAX);
  }

  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(7)
        .setMemberId(8)
        .setRaftTerm(9)
        .setRevision(revision)
        .build();
  }

  SlowDisk disk() {
    return engine;
  }

  @Override
  public DiskReaders diskReaders() {
    return published.diskReaders();
  }

  WatchHub hub() {
    return hub;
  }

  WatchStatistics statistics() {
    return hub.statistics();
  }

  /** Returns the first failure of the hub's tasks. */
  Optional<Throwable> failure() {
    return scope.failure();
  }

  Client client() {
    return new Client(hub);
  }

  /** Simulates a compaction: hides the history below a revision. */
  void compact(long revision) {
    compacted = revision;
  }

  @Override
  public PublishedView acquire() {
    while (true) {
      PublishedView view = published.acquire();
      // The simulated view closes the real one.
      return new PublishedView(compacted(view.state()), new Held(view));
    }
  }

  @Override
  public StoreState state() {
    return compacted(published.state());
  }

  @Override
  public AuthState auth() {
    return published.auth();
  }

  @Override
  public ExpectedReplies expectedReplies() {
    return published.expectedReplies();
  }

  @Override
  public OperationCounts operations() {
    return published.operations();
  }

  private StoreState compacted(StoreState state) {
    return new StoreState(
        state.appliedIndex(),
        state.appliedTerm(),
        state.revision(),
        compacted,
        state.keys(),
        state.alarms());
  }

  /** Applies proposals in one drain. Returns the revision after it. */
  long apply(Proposal... proposals) {
    byte[] entry = EntryCodec.encode(new EntryCodec.Header(1, ++index), List.of(proposals));
    machine.apply(List.of(new Commit(index, 1, List.of(ByteBuffer.wrap(entry)))));
    return machine.state().revision();
  }

  long put(String key, String value) {
    return apply(putting(key, value));
  }

  long delete(String key) {
    return apply(deleting(key, ""));
  }

  static Proposal putting(String key, String value) {
    return Proposal.newBuilder()
        .setPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
        .build();
  }

  static Proposal deleting(String key, String end) {
    return Proposal.newBuilder()
        .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)))
        .build();
  }

  /** Returns a transaction of puts and deletes. */
  static Proposal together(List<Proposal> operations) {
    List<RequestOp> ops = new ArrayList<>();
    for (Proposal operation : operations) {
      ops.add(
          operation.hasPut()
              ? RequestOp.newBuilder().setRequestPut(operation.getPut()).build()
              : RequestOp.newBuilder().setRequestDeleteRange(operation.getDeleteRange()).build());
    }
    return Proposal.newBuilder().setTxn(TxnRequest.newBuilder().addAllSuccess(ops)).build();
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Override
  public void close() {
    hub.close();
    scope.close();
    machine.close();
    engine.close();
  }
}
