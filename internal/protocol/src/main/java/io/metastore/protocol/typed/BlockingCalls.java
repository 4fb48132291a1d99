package io.metastore.protocol.typed;

import com.google.protobuf.Message;
import io.metastore.protocol.Call;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Blocking calls to the port of an open store. Thread-safe.
 *
 * @param requireOpen throws if the store is closed or has failed
 */
record BlockingCalls(StorePort port, Duration timeout, Runnable requireOpen) {
  /** Sends a request, and waits for its response. An idempotent request fails like a read. */
  <Q extends Message, R extends Message> R call(Call<Q, R> call, Q request) {
    Function<StorePort, CompletableFuture<R>> send = open -> open.call(call, request, timeout);
    return call.isIdempotent(request) ? read(send) : write(send);
  }

  <R> R read(Function<StorePort, CompletableFuture<R>> call) {
    requireOpen.run();
    return Responses.awaitRead(call.apply(port), timeout);
  }

  <R> R write(Function<StorePort, CompletableFuture<R>> call) {
    requireOpen.run();
    return Responses.awaitWrite(call.apply(port), timeout);
  }
}
