package io.metastore.core.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.Texts;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A refusal says that nothing has changed, so a command must not refuse after a change. */
final class LateRefusalTest {
  private static final RequestOp PUT =
      RequestOp.newBuilder().setRequestPut(Texts.put("a", "1").getPut()).build();
  private static final RequestOp RANGE =
      RequestOp.newBuilder().setRequestRange(Texts.range("a")).build();

  @TempDir private Path temp;

  private Reply withRefusedRange(RequestOp first, RequestOp second) throws IOException {
    try (DrainedStore store = new DrainedStore(temp)) {
      store.collector =
          (state, request) -> {
            throw MetastoreException.of(ErrorCode.COMPACTED);
          };
      TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(first).addSuccess(second);
      return store
          .drain(Texts.put("earlier", "1"), Proposal.newBuilder().setTxn(txn).build())
          .getLast();
    }
  }

  @Test
  void beforeTheFirstChangeItIsARefusal() throws IOException {
    assertEquals(new Reply.Refused(ErrorCode.COMPACTED), withRefusedRange(RANGE, PUT));
  }

  @Test
  void afterAChangeItIsAFailure() {
    assertThrows(IllegalStateException.class, () -> withRefusedRange(PUT, RANGE));
  }
}
