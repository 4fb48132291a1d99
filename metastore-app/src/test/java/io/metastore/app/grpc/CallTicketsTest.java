package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.TestServer;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.testkit.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The tickets with which calls reach the store. */
final class CallTicketsTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(KEY).build();
  private static final LockRequest LOCK = LockRequest.newBuilder().setName(KEY).setLease(1).build();

  @Test
  void eachKindOfCallReachesTheStoreWithItsCallerAndConnection() throws Exception {
    try (TestServer server = new TestServer()) {
      server.node().store().failWith(ErrorCode.NO_SPACE);
      Channel channel = server.channel();
      var kv = KVGrpc.newBlockingStub(channel);
      Flow put = caller(server, () -> kv.put(PUT));
      Flow other = caller(server, () -> KVGrpc.newBlockingStub(server.channel()).put(PUT));
      Flow lock = caller(server, () -> LockGrpc.newBlockingStub(channel).lock(LOCK));
      Flow list = caller(server, () -> kv.rangeStream(RANGE).next());
      assertAll(
          () -> assertNotEquals(put, other),
          () -> assertEquals(put.caller(), other.caller()),
          () -> assertEquals(put, lock, "lock"),
          () -> assertEquals(put, list, "streamed list"));
    }
  }

  @Test
  void aTicketShowsThatItsClientHasLeft() throws Exception {
    try (TestServer server = new TestServer()) {
      var store = server.node().store();
      store.hold();
      var call = KVGrpc.newFutureStub(server.channel()).put(PUT);
      Await.until("the store has the call", () -> store.held() == 1);
      Ticket ticket = store.takeLastTicket().orElseThrow();
      assertFalse(ticket.hasLeft());
      call.cancel(true);
      Await.until("the client has left", ticket::hasLeft);
      store.release();
    }
  }

  private static Flow caller(TestServer server, Executable call) {
    assertThrows(StatusRuntimeException.class, call);
    return server.node().store().takeLastTicket().orElseThrow().flow();
  }
}
