package io.metastore.app.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.sun.management.ThreadMXBean;
import io.grpc.KnownLength;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.gateway.JsonRequests;
import io.metastore.core.TxnRequests;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.protocol.FixedTermGrants;
import java.io.ByteArrayInputStream;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests of what a request costs before it is admitted, in protobuf and in JSON. */
final class DecodingTest {
  private static final int BYTES_MAX = 2 << 20;
  private static final TxnRequest TXN = TxnRequest.getDefaultInstance();
  private static final PutRequest PUT = PutRequest.getDefaultInstance();

  private final MemoryPool messages = MemoryPool.of(32 << 20);
  private final RequestLimits limits = new RequestLimits(BYTES_MAX, 2000, messages);

  private static final class Uncompressed extends ByteArrayInputStream implements KnownLength {
    Uncompressed(byte[] bytes) {
      super(bytes);
    }
  }

  private <Q extends Message> Q protobuf(Q prototype, byte[] bytes) throws RefusedRequestException {
    return new ProtobufRequests<>(prototype, limits).read(new Uncompressed(bytes));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static byte[] jsonOperations(int count) {
    return bytes("{\"success\":[" + "{},".repeat(count - 1) + "{}]}");
  }

  private static void assertRefused(ErrorCode reason, Executable decode) {
    assertEquals(reason.text(), assertThrows(RefusedRequestException.class, decode).getMessage());
  }

  /** Measures the second run, because the first one loads classes. */
  private static void assertAllocatesAtMost(long bytesMax, Executable work) throws Throwable {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    work.execute();
    long before = threads.getCurrentThreadAllocatedBytes();
    work.execute();
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated <= bytesMax, allocated + " bytes");
  }

  @Test
  void tooManyOperationsAreRefusedBeforeTheyAreObjects() throws Throwable {
    for (String operations : new String[] {"\22\0\22\0", "\22\0\32\0"}) {
      byte[] txn = bytes(operations.repeat(BYTES_MAX / 4));
      assertAllocatesAtMost(
          2L * txn.length, () -> assertRefused(ErrorCode.TOO_MANY_OPS, () -> protobuf(TXN, txn)));
    }
    byte[] json = jsonOperations(1_000_000);
    assertAllocatesAtMost(
        json.length,
        () -> assertRefused(ErrorCode.TOO_MANY_OPS, new JsonRequests<>(TXN, json, limits)::next));
    assertEquals(0, messages.bytes());
  }

  @Test
  void theCheckOfADeepTransactionDoesNotCopyItsKeysAtEachLevel() throws Throwable {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 1000; i++) {
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("k" + i));
    }
    for (int level = 0; level < 200; level++) {
      TxnRequest inner = txn.build();
      txn.clear().addSuccessBuilder().setRequestTxn(inner);
      txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(ByteString.copyFromUtf8("d"));
    }
    TxnRequest deep = txn.build();
    // One copy of the keys takes 40 KB.
    assertAllocatesAtMost(4 << 20, () -> TxnRequests.check(deep, 2000));
  }

  @Test
  void theLongestAllowedListIsRead() throws RefusedRequestException {
    TxnRequest txn = protobuf(TXN, bytes("\22\0".repeat(2000)));
    assertEquals(2000, txn.getSuccessCount());
    assertEquals(txn, new JsonRequests<>(TXN, jsonOperations(2000), limits).next());
  }

  @Test
  void unknownFieldsAreDroppedButTheMarkOfAGrantStays() throws Throwable {
    byte[] put = bytes("\172\1x".repeat(BYTES_MAX / 3));
    assertAllocatesAtMost(2L * put.length, () -> assertEquals(PUT, protobuf(PUT, put)));
    var grant = FixedTermGrants.mark(LeaseGrantRequest.newBuilder().setID(-1).setTTL(-1).build());
    assertEquals(grant, protobuf(LeaseGrantRequest.getDefaultInstance(), grant.toByteArray()));
  }

  @Test
  void onlyLargeRequestsAreRefusedWhileOthersFillTheMemory() throws RefusedRequestException {
    messages.add(messages.bytesMax());
    ErrorCode busy = ErrorCode.REQUEST_TOO_MANY_REQUESTS;
    assertRefused(busy, () -> protobuf(TXN, bytes("\22\0".repeat(2000))));
    assertRefused(busy, new JsonRequests<>(TXN, jsonOperations(2000), limits)::next);
    TxnRequest small = protobuf(TXN, bytes("\22\0".repeat(128)));
    assertEquals(small, new JsonRequests<>(TXN, jsonOperations(128), limits).next());
  }
}
