package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.app.http.UnreadResponses;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests of the end that all kinds of call share. The test takes the part of gRPC. */
final class ServedCallTest {
  private final MemoryPool pool = MemoryPool.of(1 << 20);
  private final TestMethods all = new TestMethods(pool, new UnreadResponses(pool, check -> {}));

  @AfterEach
  void close() {
    all.close();
  }

  private static final class Transport extends ServerCall<WatchRequest, WatchResponse> {
    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(WatchResponse message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<WatchRequest, WatchResponse> getMethodDescriptor() {
      return WatchGrpc.getWatchMethod();
    }
  }

  private final class Stream extends ServedCall<WatchRequest, WatchResponse> {
    private int handOvers;

    Stream() {
      super(
          all.table,
          all.counters(WatchGrpc.getWatchMethod()),
          new Transport(),
          new Metadata(),
          false);
    }

    @Override
    void accept() {
      addToOpenStreams();
    }

    @Override
    void execute(WatchRequest message) {}

    @Override
    void ready() {}

    @Override
    public void handOver() {
      handOvers++;
    }
  }

  private List<String> countedEnds() {
    return all.registry.scrape().stream()
        .filter(metric -> metric.getMetadata().getName().startsWith("grpc_server_handled"))
        .flatMap(metric -> ((CounterSnapshot) metric).getDataPoints().stream())
        .filter(series -> series.getValue() > 0)
        .map(series -> (long) series.getValue() + " " + series.getLabels().get("grpc_code"))
        .toList();
  }

  @Test
  void aStreamThatGrpcHasClosedLeavesTheOpenStreams() {
    Stream stream = new Stream();
    var listener = stream.start();
    all.streams.handOver();
    assertEquals(1, stream.handOvers);

    listener.onComplete();

    all.streams.handOver();
    assertEquals(1, stream.handOvers);
    assertEquals(List.of("1 Unknown"), countedEnds());
  }

  @Test
  void aStreamCountsOnceIfItsClientLeavesBeforeTheStatusIsSent() {
    Stream stream = new Stream();
    var listener = stream.start();

    stream.stop(ErrorCode.STOPPED);
    listener.onCancel();

    assertEquals(List.of("1 Unavailable"), countedEnds());
  }
}
