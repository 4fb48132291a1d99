package io.metastore.raft;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.raft.embedded.NodeProvider;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Tests that members in one JVM take their limits from their own budgets. */
final class MemoryBudgetIT {
  private static final long MIB = 1 << 20;

  private static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("a"))
          .setRangeEnd(ByteString.copyFromUtf8("z"))
          .build();

  @Test
  @SuppressWarnings("try") // The stores are only closed.
  void eachMemberHasTheLimitsOfItsBudget() {
    NodeProvider.Member small = open(16 * MIB);
    try (var _ = small.store()) {
      NodeProvider.Member large = open(64 * MIB);
      try (Metastore alsoUnused = large.store()) {
        assertShares(small.node(), 16 * MIB);
        assertShares(large.node(), 64 * MIB);
        fill(small.node());
        fill(large.node());

        assertEquals(3, large.node().store().range(ALL, Nodes.TIMEOUT).join().getKvsCount());
        assertTooLarge(small.node().store().range(ALL, Nodes.TIMEOUT));
        TxnRequest read =
            TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(ALL)).build();
        assertTooLarge(small.node().store().txn(read, Nodes.TIMEOUT));
        TxnRequest write =
            read.toBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put("d", 1))).build();
        assertTooLarge(small.node().store().txn(write, Nodes.TIMEOUT));
      }
    }
  }

  private static NodeProvider.Member open(long memoryBytes) {
    return NodeProvider.openMember(Metastore.inMemory().withMemory(memoryBytes));
  }

  private static void assertShares(Node node, long budget) {
    Map<String, Long> limits =
        node.backlogs().stream().collect(toMap(Backlog::name, Backlog::bytesMax));
    assertEquals(budget, node.memory().bytes());
    assertEquals(budget / 8, limits.get("proposals"));
    assertEquals(budget / 16, limits.get("entries"));
    assertEquals(budget / 4, limits.get("watches"));
  }

  private static void fill(Node node) {
    for (String key : new String[] {"a", "b", "c"}) {
      node.store().put(put(key, 1 << 20), Nodes.TIMEOUT).join();
    }
  }

  private static PutRequest put(String key, int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build();
  }

  private static void assertTooLarge(CompletableFuture<?> reply) {
    Throwable cause = assertThrows(CompletionException.class, reply::join).getCause();
    assertEquals(
        ErrorCode.REPLY_TOO_LARGE, assertInstanceOf(MetastoreException.class, cause).code());
  }
}
