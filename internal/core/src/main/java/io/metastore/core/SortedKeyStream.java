package io.metastore.core;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RangeStreamResponse;
import io.metastore.core.reply.OpenResponse;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stream of a range that is not in the order of its keys. Such a stream cannot continue from a key,
 * so it holds an open response until its last piece.
 *
 * <p>One thread at a time reads it; any thread may close it.
 */
final class SortedKeyStream implements KeyStream {
  private final Supplier<CompletableFuture<OpenResponse<RangeResponse>>> opener;
  private volatile @Nullable CompletableFuture<OpenResponse<RangeResponse>> opened;
  private volatile boolean closed;

  SortedKeyStream(Supplier<CompletableFuture<OpenResponse<RangeResponse>>> opener) {
    this.opener = opener;
  }

  @Override
  public CompletableFuture<RangeStreamResponse> next() {
    return next(() -> true);
  }

  @Override
  public CompletableFuture<RangeStreamResponse> next(BooleanSupplier hasRoom) {
    CompletableFuture<OpenResponse<RangeResponse>> response = opened;
    if (response == null) {
      response = opener.get();
      opened = response;
    }
    if (closed) {
      close();
    }
    return response
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    failure instanceof CancellationException
                        ? MetastoreException.of(ErrorCode.CANCELED)
                        : failure))
        .thenCompose(
            open ->
                hasRoom.getAsBoolean()
                    ? piece(open)
                        .thenApply(
                            piece ->
                                RangeStreamResponse.newBuilder().setRangeResponse(piece).build())
                    : CompletableFuture.completedFuture(RangeStreamResponse.getDefaultInstance()))
        .whenComplete(
            (piece, failure) -> {
              if (failure != null || piece.getRangeResponse().hasHeader()) {
                close();
              }
            });
  }

  /** Returns the next piece. The records of a sorted range are all in memory, or none of them. */
  private static CompletableFuture<RangeResponse> piece(OpenResponse<RangeResponse> response) {
    RangeResponse outline = response.outline();
    List<KeyValue> kvs = outline.getKvsList();
    if (kvs.isEmpty() || !OpenResponse.isPlaceholder(kvs.getFirst())) {
      return CompletableFuture.completedFuture(outline);
    }
    return response
        .next(kvs.getFirst())
        .thenApply(
            next ->
                next.isEmpty()
                    ? outline.toBuilder().clearKvs().build()
                    : RangeResponse.newBuilder().addAllKvs(next).build());
  }

  @Override
  public void close() {
    closed = true;
    CompletableFuture<OpenResponse<RangeResponse>> response = opened;
    if (response != null && !response.cancel(false)) {
      var _ = response.thenAccept(OpenResponse::close);
    }
  }
}
