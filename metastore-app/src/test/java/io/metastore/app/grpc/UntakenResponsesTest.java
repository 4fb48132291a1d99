package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.port.Disconnection;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/**
 * Streams of clients that take their responses, and of others. Time passes when the test says so.
 */
class UntakenResponsesTest {
  private static final int BYTES_MAX = 1000;

  private static final SnapshotResponse LARGE =
      SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(new byte[BYTES_MAX])).build();

  private final Queue<Runnable> later = new ArrayDeque<>();
  private final UntakenResponses untaken =
      new UntakenResponses(MemoryPool.of(BYTES_MAX), later::add);

  /** Stream whose client takes a response when the test says so. */
  private final class Stream extends ServerCall<SnapshotRequest, SnapshotResponse> {
    private final ServerCall.Listener<SnapshotRequest> transport;
    private ServerCall<SnapshotRequest, SnapshotResponse> served = this;
    private boolean full;
    private boolean disconnected;
    private int timesReady;
    private Runnable whenReady = () -> {};

    Stream() {
      transport =
          untaken.interceptCall(
              this,
              new Metadata(),
              (call, headers) -> {
                served = call;
                return new ServerCall.Listener<>() {
                  @Override
                  public void onReady() {
                    timesReady++;
                    whenReady.run();
                  }
                };
              });
    }

    void take() {
      full = false;
      transport.onReady();
    }

    @Override
    public void sendMessage(SnapshotResponse message) {
      full = true;
    }

    @Override
    public boolean isReady() {
      return !full;
    }

    @Override
    public boolean isCancelled() {
      return disconnected;
    }

    @Override
    public Attributes getAttributes() {
      return Attributes.newBuilder().set(Disconnection.KEY, this::disconnect).build();
    }

    private void disconnect() {
      disconnected = true;
      transport.onCancel();
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public MethodDescriptor<SnapshotRequest, SnapshotResponse> getMethodDescriptor() {
      return MaintenanceGrpc.getSnapshotMethod();
    }
  }

  private void passTime() {
    later.remove().run();
  }

  @Test
  void aStreamWaitsUntilAnotherClientHasTakenItsResponse() {
    Stream first = new Stream();
    Stream second = new Stream();
    first.served.sendMessage(LARGE);
    assertFalse(second.served.isReady());
    first.take();
    assertEquals(1, second.timesReady);
    assertTrue(second.served.isReady());
    passTime();
    assertTrue(later.isEmpty(), "nobody waits");
  }

  @Test
  void whoTakesNothingIsDisconnectedWhenOthersWait() {
    Stream idle = new Stream();
    Stream other = new Stream();
    idle.served.sendMessage(LARGE);
    assertTrue(later.isEmpty(), "the memory is not needed");
    assertFalse(other.served.isReady());
    passTime();
    assertFalse(idle.disconnected, "it may just have begun to take it");
    passTime();
    assertTrue(idle.disconnected);
    assertTrue(other.served.isReady());
    assertFalse(other.disconnected);
  }

  @Test
  void streamsContinueInTheirOrderWhileThereIsRoom() {
    Stream sending = new Stream();
    sending.served.sendMessage(LARGE);
    List<Stream> waiting = List.of(new Stream(), new Stream(), new Stream());
    for (Stream stream : waiting) {
      stream.whenReady = () -> stream.served.sendMessage(LARGE);
      assertFalse(stream.served.isReady());
    }

    sending.take();
    assertEquals(List.of(1, 0, 0), waiting.stream().map(stream -> stream.timesReady).toList());
    waiting.get(1).disconnect();
    waiting.get(0).disconnect();
    assertEquals(List.of(1, 0, 1), waiting.stream().map(stream -> stream.timesReady).toList());
  }
}
