package io.metastore.app.gateway;

import com.google.protobuf.Message;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.grpc.RefusedRequestException;
import io.metastore.app.grpc.RequestLimits;
import org.jspecify.annotations.Nullable;

/** Reader of messages of any size in the JSON of the gateway. */
public final class JsonMessages {
  static final RequestLimits UNLIMITED =
      new RequestLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, MemoryPool.of(Long.MAX_VALUE));

  private JsonMessages() {}

  /** Returns the first message in a text; null if there is none. */
  public static <M extends Message> @Nullable M first(M prototype, byte[] json)
      throws RefusedRequestException {
    return new JsonRequests<>(prototype, json, UNLIMITED).next();
  }
}
