package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.metastore.app.grpc.ServiceCall;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.HttpStream;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RangeStreamResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * List of the keys with a prefix. A client that sets a limit gets one page, and a link to the next
 * one. Every other list is sent while it is read, so that its size does not matter.
 */
final class KeyList implements ServiceCall.Receiver<RangeStreamResponse> {
  private final ApiRequest request;
  private final KeyListText text;
  private final Map<String, String> headers = new HashMap<>();
  // Completes only if the list is refused before its first part.
  private final CompletableFuture<HttpReply> refusal = new CompletableFuture<>();
  // Written by the thread that sends the first part.
  private volatile @Nullable HttpStream stream;

  private KeyList(ApiRequest request, KeyListText text, long revision) {
    this.request = request;
    this.text = text;
    headers.put("vary", "accept");
    headers.put(KeyResource.REVISION, String.valueOf(revision));
  }

  /** Answers a request for several keys. */
  static void start(ApiRequest request, Parameters parameters) {
    ByteString prefix = request.name();
    ByteString previous = parameters.bytes("after");
    RequestedKeys all = RequestedKeys.prefix(prefix);
    if (!previous.isEmpty() && !previous.startsWith(prefix)) {
      throw ProblemException.invalid(
          "parameter after must be a key that begins with the prefix in the path");
    }
    RequestedKeys keys = previous.isEmpty() ? all : all.after(previous);
    boolean keysOnly = parameters.flag("keys");
    long revision = parameters.number("revision");
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(keys.key())
            .setRangeEnd(keys.end())
            .setKeysOnly(keysOnly)
            .setCountOnly(parameters.flag("count"))
            .setLimit(parameters.number("limit"))
            .setRevision(revision)
            .build();
    KeyListText text = new KeyListText(keysOnly, !keysOnly || request.wantsJson());
    if (range.getCountOnly()) {
      request.answer(
          KVGrpc.getRangeMethod(),
          range,
          response -> KeyResource.number(response.getCount(), revision(range, response)));
    } else if (range.getLimit() > 0) {
      KeyPage.start(request, range, text);
    } else {
      stream(request, range, text);
    }
  }

  /** Returns the revision that a response shows. */
  static long revision(RangeRequest range, RangeResponse response) {
    return range.getRevision() > 0 ? range.getRevision() : response.getHeader().getRevision();
  }

  /**
   * Reads the revision first, because the headers are sent before the keys, and clients need it to
   * watch from there.
   */
  private static void stream(ApiRequest request, RangeRequest range, KeyListText text) {
    RangeRequest first =
        RangeRequest.newBuilder()
            .setKey(range.getKey())
            .setCountOnly(true)
            .setRevision(range.getRevision())
            .build();
    request.reply(
        request
            .call(KVGrpc.getRangeMethod(), first)
            .thenCompose(
                response -> {
                  long revision = revision(range, response);
                  KeyList list = new KeyList(request, text, revision);
                  request
                      .open(KVGrpc.getRangeStreamMethod(), list)
                      .sendLast(range.toBuilder().setRevision(revision).build());
                  return list.refusal;
                }));
  }

  @Override
  public boolean isReady() {
    HttpStream begun = stream;
    return begun == null || begun.isReady();
  }

  @Override
  public void message(RangeStreamResponse message) {
    RangeResponse keys = message.getRangeResponse();
    HttpStream begun = stream;
    if (begun == null) {
      begun = request.stream(text.type(), headers);
      stream = begun;
    }
    begun.write(text.part(keys.getKvsList(), keys.hasHeader()));
  }

  @Override
  public void closed(Status status) {
    HttpStream begun = stream;
    if (begun == null) {
      refusal.completeExceptionally(ProblemException.of(status));
    } else if (status.isOk()) {
      begun.end();
    } else {
      begun.abort(); // the client sees that the list is incomplete
    }
  }
}
