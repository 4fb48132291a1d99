package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.http.UnreadResponses;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Streams whose reads complete, and whose clients are ready, when the test says so. */
final class ServerStreamMethodTest {
  private static final int BYTES = 100_000;
  private static final SnapshotResponse LAST =
      SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(new byte[BYTES])).build();

  private final MemoryPool held = MemoryPool.of(BYTES);

  private final TestMethods methods =
      new TestMethods(held, new UnreadResponses(MemoryPool.of(BYTES), check -> {}));

  @AfterEach
  void close() {
    methods.close();
  }

  private final class Stream extends ServerCall<SnapshotRequest, SnapshotResponse> {
    final List<CompletableFuture<SnapshotResponse>> reads = new ArrayList<>();
    final List<Object> received = new ArrayList<>();
    final Listener<SnapshotRequest> listener;
    boolean ready = true;
    boolean opened;

    Stream() {
      this(() -> {});
    }

    Stream(Runnable beforeHalfClose) {
      listener =
          new ServerStreamMethod<SnapshotRequest, SnapshotResponse>(
                  methods.table,
                  methods.counters(getMethodDescriptor()),
                  this,
                  new Metadata(),
                  (caller, call, request) -> {
                    opened = true;
                    return room -> read();
                  },
                  response -> isLast())
              .start();
      listener.onMessage(SnapshotRequest.getDefaultInstance());
      beforeHalfClose.run();
      listener.onHalfClose();
    }

    private CompletableFuture<SnapshotResponse> read() {
      reads.add(new CompletableFuture<>());
      return reads.getLast();
    }

    /** The client becomes ready between the last response and the end of the call. */
    private boolean isLast() {
      listener.onReady();
      return true;
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void sendMessage(SnapshotResponse message) {
      received.add(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      received.add(status.getCode());
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public MethodDescriptor<SnapshotRequest, SnapshotResponse> getMethodDescriptor() {
      return MaintenanceGrpc.getSnapshotMethod();
    }
  }

  @Test
  void nothingIsReadAfterTheLastResponse() {
    Stream stream = new Stream();
    stream.reads.getFirst().complete(LAST);
    assertEquals(1, stream.reads.size());
    assertEquals(List.of(LAST, Status.Code.OK), stream.received);
  }

  @Test
  void aCallThatTheServerHasEndedIsNotExecuted() {
    Stream stream = new Stream(methods.streams::stop);
    assertEquals(List.of(Status.Code.UNAVAILABLE), stream.received);
    assertFalse(stream.opened);
  }

  @Test
  void aCallThatGrpcHasClosedFreesItsResponse() {
    Stream stream = new Stream();
    stream.ready = false;
    stream.reads.getFirst().complete(LAST);
    assertEquals(BYTES, held.bytes());
    stream.listener.onComplete();
    assertEquals(0, held.bytes());
    assertEquals(List.of(), stream.received);
  }

  @Test
  void responsesWithoutRoomWaitUpToALimit() {
    Stream first = new Stream();
    Stream second = new Stream();
    for (Stream stream : List.of(first, second)) {
      stream.ready = false;
      stream.reads.getFirst().complete(LAST);
    }
    assertEquals(List.of(), first.received);
    assertEquals(
        List.of(Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS).getCode()), second.received);
    first.ready = true;
    first.listener.onReady();
    assertEquals(List.of(LAST, Status.Code.OK), first.received);
    assertEquals(0, held.bytes());
  }
}
