package io.metastore.bench.load;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import java.io.IOException;
import java.util.Optional;

/** Gets of single keys, or of all. An answer without a key counts as an error. */
final class RangeWorkload extends Workload {
  private static final String NOT_FOUND = "key not found (fill the key space with --prefill)";

  private final KeySequence keys;
  private final boolean serializable;
  private final boolean allKeys;

  RangeWorkload(KeySequence keys, boolean serializable, boolean allKeys) {
    super(EtcdMethod.RANGE);
    this.keys = keys;
    this.serializable = serializable;
    this.allKeys = allKeys;
  }

  @Override
  byte[] request(long number) {
    RangeRequest.Builder request = RangeRequest.newBuilder().setSerializable(serializable);
    if (allKeys) {
      request.setKey(keys.rangeStart()).setRangeEnd(keys.rangeEnd());
    } else {
      request.setKey(UnsafeByteOperations.unsafeWrap(keys.forRequest(number)));
    }
    return request.build().toByteArray();
  }

  @Override
  Optional<String> error(long number, byte[] response) throws IOException {
    boolean found = seek(CodedInputStream.newInstance(response), RangeResponse.KVS_FIELD_NUMBER);
    return found ? Optional.empty() : Optional.of(NOT_FOUND);
  }
}
