package sweep;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.gateway.JsonRequests;
import io.metastore.app.gateway.JsonWriter;
import io.metastore.app.grpc.RequestLimits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Connections to the members of a cluster, over which the requests take turns. Thread-safe. */
final class Members {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final List<String> urls;
  private final List<Channel> channels;
  private final String token;
  private final AtomicInteger turn = new AtomicInteger();

  Members(List<String> urls) {
    this(urls, urls.stream().map(Members::connect).toList(), "");
  }

  private Members(List<String> urls, List<Channel> channels, String token) {
    this.urls = urls;
    this.channels = channels;
    this.token = token;
  }

  private static Channel connect(String url) {
    return Grpc.newChannelBuilder(
            URI.create(url).getAuthority(), InsecureChannelCredentials.create())
        .proxyDetector(address -> null)
        .directExecutor()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  /** Returns the same connections for the holder of a token. */
  Members with(String newToken) {
    Metadata headers = new Metadata();
    headers.put(TOKEN, newToken);
    var attach = MetadataUtils.newAttachHeadersInterceptor(headers);
    return new Members(
        urls,
        channels.stream().map(c -> ClientInterceptors.intercept(c, attach)).toList(),
        newToken);
  }

  boolean isEmpty() {
    return urls.isEmpty();
  }

  String[] urls() {
    return urls.toArray(String[]::new);
  }

  private <T> T next(List<T> members) {
    return members.get(Math.floorMod(turn.getAndIncrement(), members.size()));
  }

  Rpc grpc() {
    return (method, request) -> {
      Context.CancellableContext context = Context.current().withCancellation();
      Iterator<Message> responses =
          context.call(
              () ->
                  ClientCalls.blockingServerStreamingCall(
                      next(channels), method.descriptor, CallOptions.DEFAULT, request));
      return new Rpc.Responses(() -> responses.hasNext() ? responses.next() : null, context);
    };
  }

  Rpc gateway() {
    return (method, request) -> {
      BufferedReader lines = lines("POST", "/v3/" + method.path, JsonWriter.message(request));
      return new Rpc.Responses(() -> parse(method, lines.readLine()), lines);
    };
  }

  private static Message parse(Rpc.Method method, String line) throws Exception {
    if (line == null) {
      return null;
    }
    if (line.startsWith("{\"error\"")) {
      throw new IOException(line);
    }
    String wrapper = "{\"result\":";
    byte[] json = line.substring(line.startsWith(wrapper) ? wrapper.length() : 0).getBytes(UTF_8);
    var none = new RequestLimits(Integer.MAX_VALUE, 0, MemoryPool.of(Long.MAX_VALUE));
    return new JsonRequests<>(method.emptyResponse(), json, none).next();
  }

  /** Sends a request such as {@code GET /kv/a}, and returns the body of the response. */
  String rest(String request, String body) throws IOException {
    String[] words = request.split(" ", -1);
    try (InputStream response = http(words[0], words[1], body.getBytes(UTF_8))) {
      return new String(response.readAllBytes(), UTF_8);
    }
  }

  BufferedReader lines(String method, String path, byte[] body) throws IOException {
    return new BufferedReader(new InputStreamReader(http(method, path, body), UTF_8));
  }

  /** The JDK's newer client would take more processor time than the members. */
  private InputStream http(String method, String path, byte[] body) throws IOException {
    var http =
        (HttpURLConnection) URI.create(next(urls) + path).toURL().openConnection(Proxy.NO_PROXY);
    http.setRequestMethod(method);
    http.setReadTimeout(60_000);
    if (!token.isEmpty()) {
      http.setRequestProperty("Authorization", token);
    }
    if (body.length > 0) {
      http.setDoOutput(true);
      http.getOutputStream().write(body);
    }
    if (http.getResponseCode() >= 400) {
      throw new IOException(path + ": " + new String(http.getErrorStream().readAllBytes(), UTF_8));
    }
    return http.getInputStream();
  }
}
