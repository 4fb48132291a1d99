package io.metastore.core.model;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.core.KeyStream;
import io.metastore.core.message.RangeResponse;
import io.metastore.support.model.Answer;
import java.util.concurrent.CompletableFuture;

/** Collector of a streamed range. */
final class Streamed {
  private Streamed() {}

  /** Reads all pieces and merges them. Only the last one may have a header, a count and more. */
  static CompletableFuture<Answer> of(KeyStream stream) {
    return next(stream, RangeResponse.newBuilder());
  }

  private static CompletableFuture<Answer> next(KeyStream stream, RangeResponse.Builder all) {
    return stream
        .next()
        .thenCompose(
            response -> {
              RangeResponse piece = response.getRangeResponse();
              all.mergeFrom(piece);
              if (!piece.hasHeader()) {
                assertFalse(piece.getMore(), "only the last piece may have more");
                return next(stream, all);
              }
              return CompletableFuture.completedFuture(
                  Answers.of(Answers.revision(piece.getHeader()), all.build()));
            });
  }
}
