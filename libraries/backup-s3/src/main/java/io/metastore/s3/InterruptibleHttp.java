package io.metastore.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * The SDK's client on {@link java.net.HttpURLConnection}, with three things that it lacks: an
 * interrupt ends a request, sending has a timeout, and it follows the usual proxy variables.
 * Thread-safe.
 */
final class InterruptibleHttp implements SdkHttpClient {
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  static final Duration SILENCE_MAX = Duration.ofSeconds(30);
  private static final int SENT_BYTES_PER_SECOND_MIN = 64 * 1024;
  private static final int BUFFER_BYTES = 128 * 1024;

  private final SdkHttpClient client =
      UrlConnectionHttpClient.builder()
          .connectionTimeout(CONNECT_TIMEOUT)
          .socketTimeout(SILENCE_MAX)
          .proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false))
          .build();

  private final ProxyVariables variables;
  private final Map<URI, SdkHttpClient> throughProxy = new ConcurrentHashMap<>();

  InterruptibleHttp(Map<String, String> environment) {
    variables = new ProxyVariables(environment);
  }

  private SdkHttpClient clientFor(URI request) {
    // Java's own properties come before the variables.
    if (!System.getProperty("http.proxyHost", "").isEmpty()
        || !System.getProperty(request.getScheme() + ".proxyHost", "").isEmpty()) {
      return client;
    }
    return variables
        .proxyFor(request)
        .map(
            proxy ->
                throughProxy.computeIfAbsent(
                    proxy, any -> UrlConnectionHttpClient.create(new ProxyConnections(proxy))))
        .orElse(client);
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    ExecutableHttpRequest exchange =
        clientFor(request.httpRequest().getUri()).prepareRequest(request);
    long bytes =
        request.httpRequest().firstMatchingHeader("Content-Length").map(Long::parseLong).orElse(0L);
    Duration timeout =
        CONNECT_TIMEOUT.plus(SILENCE_MAX).plusSeconds(bytes / SENT_BYTES_PER_SECOND_MIN);
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        HttpExecuteResponse response = onSocket(timeout, exchange);
        HttpExecuteResponse.Builder wrapped =
            HttpExecuteResponse.builder().response(response.httpResponse());
        response
            .responseBody()
            .ifPresent(body -> wrapped.responseBody(AbortableInputStream.create(new Body(body))));
        return wrapped.build();
      }

      @Override
      public void abort() {
        exchange.abort();
      }
    };
  }

  @Override
  public void close() {
    client.close();
  }

  private static <T> T onSocket(Duration timeout, Callable<T> call) throws IOException {
    // An interrupt closes the socket only if a virtual thread waits for it.
    return SideCall.run(Thread.ofVirtual(), timeout, call);
  }

  /** Has a buffer of its own, because an abandoned read must not fill the caller's array. */
  private static final class Body extends InputStream {
    private final InputStream socket;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);

    Body(InputStream socket) {
      this.socket = socket;
    }

    @Override
    public int read() throws IOException {
      return fill() ? Byte.toUnsignedInt(buffer.get()) : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (length > 0 && !fill()) {
        return -1;
      }
      int count = Math.min(length, buffer.remaining());
      buffer.get(bytes, offset, count);
      return count;
    }

    private boolean fill() throws IOException {
      if (!buffer.hasRemaining()) {
        int count = onSocket(SideCall.UNLIMITED, () -> socket.read(buffer.array()));
        buffer.position(0).limit(Math.max(count, 0));
      }
      return buffer.hasRemaining();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
