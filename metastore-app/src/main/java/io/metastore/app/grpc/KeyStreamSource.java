package io.metastore.app.grpc;

import io.grpc.ServerCallHandler;
import io.metastore.core.KeyStream;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeStreamResponse;
import io.metastore.core.reply.ReplyReader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Source of the responses to a call of RangeStream. */
record KeyStreamSource(KeyStream keys) implements ServerStreamMethod.Source<RangeStreamResponse> {
  /** Returns the handler of RangeStream. Its calls must come from {@link UntakenResponses}. */
  static ServerCallHandler<RangeRequest, RangeStreamResponse> handler(
      ServedMethod method, OpenStreams streams) {
    return (call, headers) -> {
      ReplyReader reader = UntakenResponses.readerOf(call);
      return new ServerStreamMethod<RangeRequest, RangeStreamResponse>(
              method,
              call,
              headers,
              (caller, ticket, request) ->
                  new KeyStreamSource(
                      method.callers().store(caller, ticket).rangeStream(request, reader)),
              message -> message.getRangeResponse().hasHeader(),
              streams)
          .start();
    };
  }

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
