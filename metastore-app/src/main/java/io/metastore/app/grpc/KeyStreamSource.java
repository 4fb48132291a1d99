package io.metastore.app.grpc;

import io.metastore.core.KeyStream;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeStreamResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Source of the responses to a call of RangeStream. */
record KeyStreamSource(KeyStream keys) implements ServerStreamMethod.Source<RangeStreamResponse> {
  @Override
  public CompletableFuture<RangeStreamResponse> next(BooleanSupplier hasRoom) {
    return keys.next(hasRoom);
  }

  /** The stream continues after the last key. */
  @Override
  public int heldBytes(RangeStreamResponse response) {
    List<KeyValue> sent = response.getRangeResponse().getKvsList();
    return sent.isEmpty() ? 0 : sent.getLast().getKey().size();
  }

  @Override
  public void close() {
    keys.close();
  }
}
