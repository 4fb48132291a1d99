package io.metastore.app.grpc;

import io.metastore.core.KeyStream;
import io.metastore.core.message.RangeStreamResponse;
import java.util.concurrent.CompletableFuture;

/** Source of the responses to a call of RangeStream. */
record KeyStreamSource(KeyStream keys) implements ServerStreamMethod.Source<RangeStreamResponse> {
  @Override
  public CompletableFuture<RangeStreamResponse> next() {
    return keys.next();
  }

  @Override
  public void close() {
    keys.close();
  }
}
