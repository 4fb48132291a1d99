package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.metastore.app.TestServer;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.RangeRequest;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Clients give up requests that the store still holds, as it does while there is no leader. */
final class CancelledRequestsTest {
  @Test
  void requestCountsUntilTheStoreIsDoneWithIt() throws Exception {
    assertCounted(KVGrpc.getRangeMethod());
  }

  @Test
  void requestOfAStreamCountsUntilTheStoreIsDoneWithIt() throws Exception {
    assertCounted(KVGrpc.getRangeStreamMethod());
  }

  private static void assertCounted(MethodDescriptor<RangeRequest, ?> method) throws Exception {
    RangeRequest large =
        RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[10_000])).build();
    try (TestServer server = new TestServer()) {
      server.node().store().hold();
      Future<?> call =
          ClientCalls.futureUnaryCall(server.channel().newCall(method, CallOptions.DEFAULT), large);
      Await.until("the request waits", () -> server.node().store().held() == 1);

      call.cancel(true);
      Await.until("the call has ended", () -> isEmpty(server, "calls"));
      assertFalse(isEmpty(server, "messages"));

      server.node().store().release();
      Await.until("the memory is free", () -> isEmpty(server, "messages"));
    }
  }

  private static boolean isEmpty(TestServer server, String backlog) {
    try {
      return server
          .http("GET", "/metrics")
          .body()
          .contains("metastore_backlog_bytes{name=\"" + backlog + "\"} 0");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
