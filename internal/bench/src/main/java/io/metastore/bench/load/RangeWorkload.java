package io.metastore.bench.load;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import java.io.IOException;
import java.util.Optional;

/** Gets of single keys. An answer without the key counts as an error. */
final class RangeWorkload extends Workload {
  private static final String NOT_FOUND = "key not found (fill the key space with --prefill)";

  private final KeySequence keys;
  private final boolean serializable;

  RangeWorkload(KeySequence keys, boolean serializable) {
    super(EtcdMethod.RANGE);
    this.keys = keys;
    this.serializable = serializable;
  }

  @Override
  byte[] request(long number) {
    return RangeRequest.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(keys.forRequest(number)))
        .setSerializable(serializable)
        .build()
        .toByteArray();
  }

  @Override
  Optional<String> error(long number, byte[] response) throws IOException {
    boolean found = seek(CodedInputStream.newInstance(response), RangeResponse.KVS_FIELD_NUMBER);
    return found ? Optional.empty() : Optional.of(NOT_FOUND);
  }
}
