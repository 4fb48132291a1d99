package io.metastore.bench.load;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.PutRequest;
import java.util.Optional;

/** Puts of keys, each with the value that {@link Values} defines for it. */
final class PutWorkload extends Workload {
  private final KeySequence keys;
  private final Values values;
  private final AckLog acked;

  PutWorkload(KeySequence keys, Values values, AckLog acked) {
    super(EtcdMethod.PUT);
    this.keys = keys;
    this.values = values;
    this.acked = acked;
  }

  @Override
  byte[] request(long number) {
    byte[] key = keys.forRequest(number);
    // Wrapped without a copy, as the arrays do not change before they are encoded.
    return PutRequest.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(key))
        .setValue(UnsafeByteOperations.unsafeWrap(values.of(key)))
        .build()
        .toByteArray();
  }

  @Override
  Optional<String> error(long number, byte[] response) {
    return acked.add(keys.forRequest(number));
  }
}
