package io.metastore.bench.load;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.DeleteRangeRequest;
import java.util.Optional;

/**
 * Puts of keys that are deleted a fixed number of puts later. With a lag of 2, the requests are put
 * 0, put 1, put 2, delete 0, put 3, delete 1, and so on.
 */
final class ChurnWorkload extends Workload {
  private final KeySequence keys;
  private final Workload puts;
  private final long lag;

  ChurnWorkload(KeySequence keys, Values values, long lag) {
    super(EtcdMethod.PUT);
    this.keys = keys;
    this.puts = Workload.puts(keys, values, AckLog.none());
    this.lag = lag;
  }

  private boolean isDelete(long number) {
    return number > lag && (number - lag) % 2 == 1;
  }

  @Override
  EtcdMethod method(long number) {
    return isDelete(number) ? EtcdMethod.DELETE_RANGE : EtcdMethod.PUT;
  }

  @Override
  byte[] request(long number) {
    long deletes = Math.max(0, number - lag) / 2;
    if (!isDelete(number)) {
      return puts.request(number - deletes);
    }
    return DeleteRangeRequest.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(keys.forRequest(deletes)))
        .build()
        .toByteArray();
  }

  @Override
  Optional<String> error(long number, byte[] response) {
    // A delete may find nothing: it can overtake its put, and random keys repeat.
    return Optional.empty();
  }
}
