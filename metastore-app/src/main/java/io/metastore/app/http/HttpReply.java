package io.metastore.app.http;

import io.metastore.protocol.text.JsonText;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * HTTP response that is sent as a whole.
 *
 * @param contentType content type of the body; empty if there is no body
 * @param body body; the reply owns the array
 * @param headers further headers
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record HttpReply(int status, String contentType, byte[] body, Map<String, String> headers) {
  /** Content type of JSON, also of several objects in one response. */
  public static final String JSON = "application/json";

  /** Content type of text. */
  public static final String TEXT = "text/plain; charset=utf-8";

  public HttpReply {
    headers = Map.copyOf(headers);
  }

  /** Returns a reply with text, to which a line feed is appended. */
  public static HttpReply text(int status, String text) {
    return of(status, TEXT, text + "\n");
  }

  /** Returns a reply with JSON. */
  public static HttpReply json(int status, String json) {
    return of(status, JSON, json);
  }

  private static HttpReply of(int status, String contentType, String body) {
    return new HttpReply(status, contentType, body.getBytes(StandardCharsets.UTF_8), Map.of());
  }

  /**
   * Returns a reply with a problem in JSON (RFC 9457).
   *
   * @param code number of the gRPC status that means the same, as etcd's errors have it
   */
  public static HttpReply problem(int status, int code, String detail) {
    return problem(status, code, detail, "");
  }

  /** Returns the same with a hint at the likely mistake. An empty hint is left out. */
  public static HttpReply problem(int status, int code, String detail, String hint) {
    String body =
        JsonText.object(
            json -> {
              json.writeStringField("title", HttpResponseStatus.valueOf(status).reasonPhrase());
              json.writeNumberField("status", status);
              json.writeStringField("detail", FailureText.shortened(detail));
              json.writeNumberField("code", code);
              if (!hint.isEmpty()) {
                json.writeStringField("hint", hint);
              }
            });
    return of(status, "application/problem+json", body + "\n");
  }

  /** Returns the same reply with more headers. */
  public HttpReply with(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(headers);
    all.putAll(more);
    return new HttpReply(status, contentType, body, all);
  }

  /** Returns a reply without a body. */
  public static HttpReply empty(int status) {
    return new HttpReply(status, "", new byte[0], Map.of());
  }

  /** Returns a reply with status 405 and the allowed methods. */
  public static HttpReply methodNotAllowed(String allowed) {
    byte[] body = "Method Not Allowed\n".getBytes(StandardCharsets.UTF_8);
    return new HttpReply(405, TEXT, body, Map.of("allow", allowed));
  }
}
