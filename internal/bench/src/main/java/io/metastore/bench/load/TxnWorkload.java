package io.metastore.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.Compare;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import java.io.IOException;
import java.util.Optional;

/**
 * Transactions on consecutive keys: a comparison that holds for any key, then gets of the first
 * keys and puts of the others.
 *
 * <p>The keys of a transaction are consecutive because they must differ. In sequential order, each
 * transaction continues after the keys of the one before, so that puts fill the key space without a
 * gap.
 */
final class TxnWorkload extends Workload {
  private static final String NOT_TAKEN = "transaction did not take the branch of its comparison";

  private final KeySequence keys;
  private final Values values;
  private final int operations;
  private final int gets;

  /** Creates transactions of {@code operations}, of which the first {@code gets} are gets. */
  TxnWorkload(KeySequence keys, Values values, int operations, int gets) {
    super(EtcdMethod.TXN);
    this.keys = keys;
    this.values = values;
    this.operations = operations;
    this.gets = gets;
  }

  @Override
  byte[] request(long number) {
    long first = keys.numberFor(keys.sequential() ? number * operations : number);
    TxnRequest.Builder txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(UnsafeByteOperations.unsafeWrap(keys.numbered(first)))
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setResult(Compare.CompareResult.GREATER)
                    .setVersion(-1));
    for (int i = 0; i < operations; i++) {
      byte[] key = keys.numbered((first + i) % keys.space());
      txn.addSuccess(i < gets ? get(key) : put(key));
    }
    return txn.build().toByteArray();
  }

  private static RequestOp get(byte[] key) {
    ByteString wrapped = UnsafeByteOperations.unsafeWrap(key);
    return RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(wrapped))
        .build();
  }

  private RequestOp put(byte[] key) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(key))
                .setValue(UnsafeByteOperations.unsafeWrap(values.of(key))))
        .build();
  }

  @Override
  Optional<String> error(long number, byte[] response) throws IOException {
    // The flag is encoded before the answers to the operations.
    CodedInputStream in = CodedInputStream.newInstance(response);
    boolean succeeded = seek(in, TxnResponse.SUCCEEDED_FIELD_NUMBER) && in.readBool();
    return succeeded ? Optional.empty() : Optional.of(NOT_TAKEN);
  }
}
