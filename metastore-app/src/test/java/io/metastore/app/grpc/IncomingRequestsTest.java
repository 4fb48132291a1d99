package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.metastore.api.memory.MemoryPool;
import io.metastore.core.fair.Flow;
import io.metastore.core.message.PutRequest;
import org.junit.jupiter.api.Test;

/** Tests of the limit for partly received requests, with direct calls instead of gRPC. */
final class IncomingRequestsTest {
  private static final int LARGE = 1 << 20;

  private final IncomingRequests requests =
      new IncomingRequests(LARGE, 128, MemoryPool.of(3 * LARGE), MemoryPool.of(3 * LARGE));
  private int refused;

  private static Flow newCaller() {
    return new Flow(new Object(), "");
  }

  private ServerStreamTracer call() {
    return call(newCaller());
  }

  private ServerStreamTracer call(Flow caller) {
    ServerStreamTracer tracer = requests.newServerStreamTracer("Put", new Metadata());
    Context context = tracer.filterContext(Context.ROOT);
    context.run(() -> requests.open(caller, () -> refused++));
    return tracer;
  }

  @Test
  void manyRequestsOfSomeKibibytesCountToo() {
    for (int i = 0; i < 3 * LARGE / 8192; i++) {
      call().inboundWireSize(8192);
    }
    assertThrows(IncomingRequests.DiscardedRequest.class, () -> call().inboundWireSize(8192));
  }

  @Test
  void requestToTheHealthServiceIsDiscardedAtTheLimitToo() {
    call().inboundWireSize(3 * LARGE);
    ServerStreamTracer health = requests.newServerStreamTracer("Check", new Metadata());
    health.inboundWireSize(1000);
    assertThrows(IncomingRequests.DiscardedRequest.class, () -> health.inboundWireSize(LARGE));
  }

  @Test
  void aStuckUploadDoesNotRefuseACompleteRequestOfItsCaller() {
    Flow caller = newCaller();
    call(caller).inboundWireSize(8192);
    try (RequestMemory complete = requests.open(caller, () -> refused++)) {
      var put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[2 * LARGE]));
      assertNull(complete.admit(put.build()));
    }
  }

  @Test
  void callerThatHoldsMuchIsRefusedBeforeTheOthers() {
    Flow greedy = newCaller();
    ServerStreamTracer first = call(greedy);
    first.inboundWireSize(2 * LARGE);
    assertThrows(
        IncomingRequests.DiscardedRequest.class, () -> call(greedy).inboundWireSize(LARGE));
    call(greedy).inboundWireSize(1000);
    call().inboundWireSize(LARGE);
    assertEquals(1, refused);
    first.streamClosed(Status.CANCELLED);
    call(greedy).inboundWireSize(2 * LARGE);
    assertEquals(1, refused);
  }

  @Test
  void largeRequestIsRefusedWhileTooManyComeIn() {
    ServerStreamTracer first = call();
    ServerStreamTracer second = call();
    first.inboundWireSize(2 * LARGE);
    second.inboundWireSize(LARGE);
    assertEquals(0, refused);
    call().inboundWireSize(1000);
    assertEquals(0, refused, "a small one passes");
    ServerStreamTracer third = call();
    assertThrows(IncomingRequests.DiscardedRequest.class, () -> third.inboundWireSize(LARGE));
    assertEquals(1, refused);
    third.streamClosed(Status.UNKNOWN);
    first.inboundMessageRead(0, 2 * LARGE, 2 * LARGE);
    first.streamClosed(Status.OK);
    call().inboundWireSize(2 * LARGE);
    assertEquals(1, refused, "there is room for what is whole or closed");
    assertThrows(IncomingRequests.DiscardedRequest.class, () -> second.inboundWireSize(1));
    assertEquals(2, refused);
  }
}
