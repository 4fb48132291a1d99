package io.metastore.core;

import io.metastore.core.message.RangeStreamResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Result of a range request, delivered in pieces. Each piece is read when it is requested, at the
 * revision of the first piece.
 *
 * <p>Not thread-safe, but one thread may hand it to another. A stream in the order of the keys
 * holds no resources between two pieces, and needs no close.
 */
@FunctionalInterface
public interface KeyStream {
  /**
   * Reads the next piece. Call it when the previous piece has arrived, and not after the last one.
   *
   * @return the piece. The last piece has a header, {@code count} and {@code more}. Fails with a
   *     {@link io.metastore.api.error.MetastoreException}; with {@code COMPACTED} if the stream's
   *     revision was compacted meanwhile
   */
  CompletableFuture<RangeStreamResponse> next();

  /**
   * Reads the next piece like {@link #next()}, for a caller that shares its memory with others.
   *
   * @param hasRoom may be asked on any thread, when the read has had its wait. If it returns false,
   *     nothing is read, and the piece has no {@code range_response}
   */
  default CompletableFuture<RangeStreamResponse> next(BooleanSupplier hasRoom) {
    return next();
  }

  /**
   * Frees what a sorted stream holds until its last piece. Any thread may call this at any time. A
   * sorted stream that is neither read nor closed ends when its memory is needed, or after 15
   * minutes.
   */
  default void close() {}
}
