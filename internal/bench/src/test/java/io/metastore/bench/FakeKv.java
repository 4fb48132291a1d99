package io.metastore.bench;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Fake server for keys, watches and leases on a real socket, which counts its calls and fails on
 * demand.
 */
final class FakeKv implements AutoCloseable {
  final Map<ByteString, ByteString> stored = new ConcurrentHashMap<>();
  final AtomicInteger puts = new AtomicInteger();
  final AtomicInteger ranges = new AtomicInteger();
  final AtomicInteger connections = new AtomicInteger();
  final AtomicInteger txns = new AtomicInteger();
  final FakeWatches watches = new FakeWatches();
  final FakeLists lists = new FakeLists();
  final FakeLeases leases = new FakeLeases();
  final AtomicLong revision = new AtomicLong(1);
  final AtomicLong compacted = new AtomicLong();
  final AtomicInteger inFlightMax = new AtomicInteger();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final Server server;

  /** Status of the n-th put, counted from 1. */
  volatile Function<Integer, Status> putStatus = n -> Status.OK;

  /** Value of {@code succeeded} in the answers to transactions. */
  volatile boolean txnSucceeds = true;

  /** Status of compactions. */
  volatile Status compactionStatus = Status.OK;

  /** Number of puts during a compaction. */
  volatile int compactionPuts;

  /** Compaction whose answer is due after a number of puts in all. */
  private record Compaction(int endsAtPuts, Runnable answer) {}

  private final Queue<Compaction> compactions = new ConcurrentLinkedQueue<>();

  /** True to leave puts without an answer. */
  volatile boolean silent;

  FakeKv() throws IOException {
    this(Integer.MAX_VALUE);
  }

  FakeKv(int streamsMax) throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .maxConcurrentCallsPerConnection(streamsMax)
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes attributes) {
                    connections.incrementAndGet();
                    return attributes;
                  }
                })
            .addService(keys())
            .addService(watches.service())
            .addService(leases.service())
            .build()
            .start();
  }

  private ServerServiceDefinition keys() {
    return new FakeService("KV")
        .unary(
            EtcdMethod.PUT,
            PutRequest.getDefaultInstance(),
            PutResponse.getDefaultInstance(),
            this::put)
        .unary(
            EtcdMethod.RANGE,
            RangeRequest.getDefaultInstance(),
            RangeResponse.getDefaultInstance(),
            this::range)
        .unary(
            EtcdMethod.DELETE_RANGE,
            DeleteRangeRequest.getDefaultInstance(),
            DeleteRangeResponse.getDefaultInstance(),
            this::delete)
        .unary(
            EtcdMethod.TXN,
            TxnRequest.getDefaultInstance(),
            TxnResponse.getDefaultInstance(),
            this::txn)
        .unary(
            EtcdMethod.COMPACT,
            CompactionRequest.getDefaultInstance(),
            CompactionResponse.getDefaultInstance(),
            this::compact)
        .build();
  }

  String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  private void put(PutRequest request, StreamObserver<PutResponse> out) {
    if (silent) {
      return;
    }
    inFlightMax.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
    Status status = putStatus.apply(puts.incrementAndGet());
    long put = status.isOk() ? put(request) : 0;
    endCompaction();
    inFlight.decrementAndGet();
    ResponseHeader header = ResponseHeader.newBuilder().setRevision(put).build();
    answer(status, PutResponse.newBuilder().setHeader(header).build(), out);
  }

  private long put(PutRequest request) {
    stored.put(request.getKey(), request.getValue());
    KeyValue record = watches.put(request.getKey(), request.getValue(), revision);
    lists.put(record);
    return record.getModRevision();
  }

  private void delete(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
    stored.remove(request.getKey());
    answer(Status.OK, DeleteRangeResponse.getDefaultInstance(), out);
  }

  /** Executes the success branch, if the transaction has one comparison and puts no key twice. */
  private void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
    txns.incrementAndGet();
    if (request.getFailureCount() > 0) {
      answer(Status.OK, watches.locked(() -> compareAndPut(request)), out);
      return;
    }
    Set<ByteString> keys = new HashSet<>();
    for (RequestOp operation : request.getSuccessList()) {
      PutRequest put = operation.getRequestPut();
      if (operation.hasRequestPut() && !keys.add(put.getKey())) {
        answer(Status.INVALID_ARGUMENT, TxnResponse.getDefaultInstance(), out);
        return;
      }
      if (operation.hasRequestPut()) {
        put(put);
      }
    }
    answer(
        Status.OK,
        TxnResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(revision.get()))
            .setSucceeded(txnSucceeds && request.getCompareCount() == 1)
            .build(),
        out);
  }

  /** Puts if the mod revision is equal, and gets otherwise. */
  private TxnResponse compareAndPut(TxnRequest request) {
    Compare compare = request.getCompare(0);
    KeyValue current = watches.newest(compare.getKey());
    if (compare.getTarget() == Compare.CompareTarget.MOD
        && compare.getResult() == Compare.CompareResult.EQUAL
        && compare.getModRevision() == current.getModRevision()) {
      long put = put(request.getSuccess(0).getRequestPut());
      return TxnResponse.newBuilder()
          .setHeader(ResponseHeader.newBuilder().setRevision(put))
          .setSucceeded(true)
          .build();
    }
    KeyValue got = watches.newest(request.getFailure(0).getRequestRange().getKey());
    return TxnResponse.newBuilder()
        .addResponses(
            ResponseOp.newBuilder().setResponseRange(RangeResponse.newBuilder().addKvs(got)))
        .build();
  }

  /** Answers after {@link #compactionPuts} more puts. */
  private void compact(CompactionRequest request, StreamObserver<CompactionResponse> out) {
    if (request.getPhysical()) {
      compacted.set(request.getRevision());
    }
    Runnable answer = () -> answer(compactionStatus, CompactionResponse.getDefaultInstance(), out);
    compactions.add(new Compaction(puts.get() + compactionPuts, answer));
    endCompaction();
  }

  private void endCompaction() {
    Compaction next = compactions.peek();
    if (next != null && puts.get() >= next.endsAtPuts() && compactions.remove(next)) {
      next.answer().run();
    }
  }

  private void range(RangeRequest request, StreamObserver<RangeResponse> out) {
    ranges.incrementAndGet();
    RangeResponse.Builder response =
        RangeResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(revision.get()));
    if (!request.getRangeEnd().isEmpty()) {
      lists.answer(request, response, out);
      return;
    }
    ByteString value = stored.get(request.getKey());
    if (value != null) {
      response.addKvs(KeyValue.newBuilder().setKey(request.getKey()).setValue(value)).setCount(1);
    }
    answer(Status.OK, response.build(), out);
  }

  private static <T> void answer(Status status, T response, StreamObserver<T> out) {
    if (status.isOk()) {
      out.onNext(response);
      out.onCompleted();
    } else {
      out.onError(status.asRuntimeException());
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
