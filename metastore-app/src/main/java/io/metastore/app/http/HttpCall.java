package io.metastore.app.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * HTTP request with its whole body. To be used by one thread at a time.
 *
 * <p>{@link #path} and {@link #query} fail with an {@link IllegalArgumentException} if the client
 * has encoded them wrongly. {@link Router} has read the path before an endpoint gets the request.
 */
public final class HttpCall {

  private final String method;
  private final QueryStringDecoder target;
  private final HttpHeaders headers;
  private Body body;
  private final Client client;

  /**
   * Sender of a request.
   *
   * @param address address of the client, or of a proxy in front of it
   * @param tls session of a connection with TLS, which has the client's certificates
   */
  public record Client(SocketAddress address, Optional<SSLSession> tls) {
    static Client of(Channel connection) {
      SslHandler tls = connection.pipeline().get(SslHandler.class);
      return new Client(
          connection.remoteAddress(),
          Optional.ofNullable(tls).map(handler -> handler.engine().getSession()));
    }
  }

  HttpCall(String method, String target, HttpHeaders headers, Body body, Client client) {
    this.method = method;
    this.target = new QueryStringDecoder(target);
    this.headers = headers;
    this.body = body;
    this.client = client;
  }

  /** Returns the method in upper case. */
  public String method() {
    return method;
  }

  /** Returns the decoded path without the query. */
  public String path() {
    return target.path();
  }

  /** Returns the path as the client sent it, for endpoints whose paths contain encoded bytes. */
  public String rawPath() {
    return target.rawPath();
  }

  /** Returns the target of the request as the client sent it. */
  public String target() {
    return target.uri();
  }

  /** Returns the decoded parameters. */
  public Map<String, List<String>> query() {
    return target.parameters();
  }

  /** Returns all values of a parameter. */
  public List<String> all(String parameter) {
    return query().getOrDefault(parameter, List.of());
  }

  /** Returns the headers, which must not be changed. */
  public HttpHeaders headers() {
    return headers;
  }

  /** Returns the first value of a header; empty if the client did not send it. */
  public String header(CharSequence name) {
    return headers.get(name, "");
  }

  /**
   * Returns the body; empty once the response has begun. The caller may keep the array, but must
   * not change it.
   */
  public byte[] body() {
    return body.bytes();
  }

  /** Returns the body and forgets it. The caller must close it. */
  public Body takeBody() {
    Body taken = body;
    body = Body.EMPTY;
    return taken;
  }

  /** Returns the sender. */
  public Client client() {
    return client;
  }
}
