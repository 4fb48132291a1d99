package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.TestServer;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The store refuses every call, so each call reaches it exactly once. */
final class CallerTurnsTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(KEY).build();
  private static final LockRequest LOCK = LockRequest.newBuilder().setName(KEY).setLease(1).build();

  @Test
  void eachKindOfCallReachesTheStoreWithTheTurnOfItsConnection() throws Exception {
    try (TestServer server = new TestServer()) {
      server.node().store().failWith(ErrorCode.NO_SPACE);
      Channel channel = server.channel();
      var kv = KVGrpc.newBlockingStub(channel);
      Object put = caller(server, () -> kv.put(PUT));
      Object other = caller(server, () -> KVGrpc.newBlockingStub(server.channel()).put(PUT));
      Object lock = caller(server, () -> LockGrpc.newBlockingStub(channel).lock(LOCK));
      Object list = caller(server, () -> kv.rangeStream(RANGE).next());
      assertAll(
          () -> assertNotEquals(put, other),
          () -> assertEquals(put, lock, "lock"),
          () -> assertEquals(put, list, "streamed list"));
    }
  }

  private static Object caller(TestServer server, Executable call) {
    assertThrows(StatusRuntimeException.class, call);
    return server.node().store().takeLastCaller().orElseThrow();
  }
}
