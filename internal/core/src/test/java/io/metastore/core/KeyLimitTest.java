package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static io.metastore.core.StoreRig.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.ReplyReader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of a member that accepts keys of up to four bytes. */
final class KeyLimitTest {
  @TempDir Path directory;

  @Test
  void noFormOfAPutWithALongerKeyIsProposed() throws Exception {
    try (StoreRig rig = new StoreRig(directory)) {
      ReplicatedStore store = rig.withKeyLimit(4);
      for (boolean previous : List.of(false, true)) {
        PutRequest.Builder put = StoreRig.put("12345", "").setPrevKv(previous);
        RequestOp nested = Ops.nested(Ops.txn().addFailure(Ops.put(put)));
        for (var call :
            List.of(
                store.put(put.build(), TIMEOUT),
                store.openPut(put.build(), TIMEOUT, ReplyReader.LOCAL),
                store.txn(Ops.txn(Ops.put("a", ""), Ops.put(put)).build(), TIMEOUT),
                store.openTxn(Ops.txn(nested).build(), TIMEOUT, ReplyReader.LOCAL))) {
          assertEquals(ErrorCode.KEY_TOO_LONG, refusal(call));
        }
      }
      assertEquals(List.of(), rig.consensus.timeouts, "a refused request was proposed");
      store.put(StoreRig.put("1234", "a longer value").build(), TIMEOUT).get();
    }
  }

  @Test
  void longerKeysOfOtherMembersAreAppliedReadAndDeleted() throws Exception {
    try (StoreRig rig = new StoreRig(directory)) {
      ReplicatedStore store = rig.withKeyLimit(4);
      rig.put("12345");
      rig.put("123456");
      assertEquals(
          1,
          store
              .range(Texts.range("12345").setSerializable(true).build(), TIMEOUT)
              .get()
              .getCount());
      assertEquals(
          1, store.deleteRange(Texts.delete("12345").getDeleteRange(), TIMEOUT).get().getDeleted());
      TxnRequest txn =
          Ops.txn(Ops.delete("123456")).addCompare(Ops.hasValue("123456", "value")).build();
      store.txn(txn, TIMEOUT).get();
      assertEquals(0, rig.published.state().keys());
    }
  }
}
