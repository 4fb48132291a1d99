package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.metastore.app.grpc.ServiceCall;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.http.Backpressure;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.HttpStream;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Page of a list of keys, with a link to the next page. A large page is sent in chunks. */
final class KeyPage implements ServiceCall.Receiver<RangeResponse> {
  private final ApiRequest request;
  private final RangeRequest range;
  private final KeyListText text;
  // Belongs to the thread that responds.
  private @Nullable RangeResponse whole;
  // Written by the thread that responds.
  private volatile @Nullable HttpStream stream;

  private KeyPage(ApiRequest request, RangeRequest range, KeyListText text) {
    this.request = request;
    this.range = range;
    this.text = text;
  }

  /** Answers a request for a range with a limit. */
  static void start(ApiRequest request, RangeRequest range, KeyListText text) {
    request.open(KVGrpc.getRangeMethod(), new KeyPage(request, range, text)).sendLast(range);
  }

  @Override
  public void message(RangeResponse response) {
    whole = response;
  }

  @Override
  public void large(OpenResponse<?> response, Backpressure client) throws IOException {
    RangeResponse outline = (RangeResponse) response.outline();
    HttpStream begun = request.stream(text.type(), headers(outline, response::lastKey));
    stream = begun;
    begun.write(out -> text.write(response, outline.getKvsList(), out), client);
  }

  private Map<String, String> headers(RangeResponse response, Function<KeyValue, ByteString> key) {
    long revision = KeyList.revision(range, response);
    Map<String, String> headers = new HashMap<>();
    headers.put("vary", "accept");
    headers.put(KeyResource.REVISION, String.valueOf(revision));
    if (response.getMore()) {
      // Only a query, so that the client keeps its own path, which a proxy may have changed.
      // The query repeats the prefix, for RestApi.pagesAtRoot.
      String next =
          "?%sprefix%s&limit=%d&revision=%d&after=%s"
              .formatted(
                  request.name().isEmpty()
                      ? ""
                      : "path=" + RequestedKeys.encode(request.name()) + "&",
                  range.getKeysOnly() ? "&keys" : "",
                  range.getLimit(),
                  revision,
                  RequestedKeys.encode(key.apply(response.getKvsList().getLast())));
      headers.put("link", "<" + next + ">; rel=\"next\"");
    }
    return headers;
  }

  @Override
  public boolean isReady() {
    HttpStream begun = stream;
    return begun == null || begun.isReady();
  }

  @Override
  public void closed(Status status) {
    HttpStream begun = stream;
    RangeResponse response = whole;
    if (begun != null) {
      begun.end(); // after a failure, the stream was broken off before
    } else if (response == null) {
      request.reply(ProblemException.of(status).reply());
    } else {
      byte[] body = text.part(response.getKvsList(), true);
      request.reply(new HttpReply(200, text.type(), body, headers(response, KeyValue::getKey)));
    }
  }
}
