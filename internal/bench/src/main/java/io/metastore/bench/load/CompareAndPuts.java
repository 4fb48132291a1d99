package io.metastore.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.Connection;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.Compare;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.WatchCreateRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Updates as a Kubernetes API server makes them: a transaction puts a key if its mod revision is
 * the last known one, and gets the key otherwise. The latter is a conflict, not an error.
 *
 * <p>Requests take turns over the watched blocks, and within a block over its keys. So requests
 * conflict only if one is still outstanding when its key has its next turn. With random keys, each
 * run has another order.
 */
public final class CompareAndPuts extends Workload {
  private static final List<String> KINDS = List.of("put", "conflict");
  private static final String NO_GET = "conflict without the answer to its get";

  private final WatchPlan plan;
  private final KeySequence keys;
  private final Values values;
  private final KeySequence order;

  /** Last known mod revision of each key; 0 for a key that does not exist. */
  private final AtomicLongArray revisions;

  /** Number of puts of each block. */
  private final AtomicLongArray written;

  /** Creates updates of the watched keys of a plan. {@link #listAndWatch} must be called first. */
  public CompareAndPuts(WatchPlan plan, Values values, boolean randomKeys) {
    super(EtcdMethod.TXN);
    this.plan = plan;
    this.keys = plan.keys();
    this.values = values;
    this.order = new KeySequence("", keys.size(), plan.blockKeys(), !randomKeys, System.nanoTime());
    this.revisions = new AtomicLongArray(plan.watchedKeys());
    this.written = new AtomicLongArray(plan.blocks());
  }

  /** Reads the keys' revisions, and requests the watches with {@code prev_kv} from there on. */
  public WatchFleet listAndWatch(List<Connection> connections)
      throws IOException, InterruptedException {
    byte[] list =
        RangeRequest.newBuilder()
            .setKey(key(0))
            .setRangeEnd(key(plan.watchedKeys() - 1).concat(ByteString.copyFrom(new byte[1])))
            .setKeysOnly(true)
            .build()
            .toByteArray();
    RangeResponse listed =
        RangeResponse.parseFrom(
            SingleCalls.await(SingleCalls.send(connections.getFirst(), EtcdMethod.RANGE, list)));
    Map<ByteString, Long> found = new HashMap<>();
    for (KeyValue record : listed.getKvsList()) {
      found.put(record.getKey(), record.getModRevision());
    }
    for (int key = 0; key < plan.watchedKeys(); key++) {
      revisions.set(key, found.getOrDefault(key(key), 0L));
    }
    long start = listed.getHeader().getRevision() + 1;
    return WatchFleet.open(
        plan,
        connections,
        watcher -> WatchCreateRequest.newBuilder().setStartRevision(start).setPrevKv(true));
  }

  /** Waits for the events of all puts so far; returns false after a failure or a long silence. */
  public boolean awaitEvents(WatchFleet fleet, Duration giveUp, Progress progress)
      throws InterruptedException {
    return fleet.awaitEvents(
        IntStream.range(0, plan.watchers()).mapToLong(this::eventsOf).sum(), giveUp, progress);
  }

  /**
   * Counts missing and surplus events, and those without {@code prev_kv}, as the fleet's errors.
   */
  public void checkEvents(WatchFleet fleet) {
    fleet.checkCounts(this::eventsOf);
    fleet.checkPrevious();
  }

  private long eventsOf(int watcher) {
    return written.get(plan.blockOf(watcher));
  }

  private int keyOf(long number) {
    long block = number % plan.blocks();
    return (int) (block * plan.blockKeys() + order.numberFor(number / plan.blocks()));
  }

  private ByteString key(int key) {
    return UnsafeByteOperations.unsafeWrap(keys.numbered(key));
  }

  @Override
  byte[] request(long number) {
    ByteString key = key(keyOf(number));
    // Each value differs, so that a server cannot compress the history of a key.
    byte[] value = values.of(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    WatchedPuts.stamp(value);
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(revisions.get(keyOf(number))))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(UnsafeByteOperations.unsafeWrap(value))))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build()
        .toByteArray();
  }

  @Override
  Optional<String> error(long number, byte[] response) throws IOException {
    TxnResponse answer = TxnResponse.parseFrom(response);
    int key = keyOf(number);
    if (answer.getSucceeded()) {
      revisions.accumulateAndGet(key, answer.getHeader().getRevision(), Math::max);
      written.incrementAndGet(key / plan.blockKeys());
      return Optional.empty();
    }
    if (answer.getResponsesCount() != 1 || !answer.getResponses(0).hasResponseRange()) {
      return Optional.of(NO_GET);
    }
    RangeResponse current = answer.getResponses(0).getResponseRange();
    if (current.getKvsCount() == 0) {
      revisions.set(key, 0);
    } else {
      revisions.accumulateAndGet(key, current.getKvs(0).getModRevision(), Math::max);
    }
    return Optional.empty();
  }

  @Override
  List<String> kinds() {
    return KINDS;
  }

  @Override
  int kindOf(long number, byte[] response) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(response);
    return seek(in, TxnResponse.SUCCEEDED_FIELD_NUMBER) && in.readBool() ? 0 : 1;
  }
}
