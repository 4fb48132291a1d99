package io.metastore.app.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Method, target and headers of a request over HTTP/2, as HTTP/1.1 would have them.
 *
 * @param bytes memory of the target and the headers
 * @param refusal response to a request that is malformed or too long; null for a valid request
 */
record Http2Head(
    String method, String target, HttpHeaders headers, int bytes, @Nullable HttpReply refusal) {
  /** Neither a request line of HTTP/1.1 nor a line of the log may have other characters. */
  private static final Pattern TARGET = Pattern.compile("\\*|/[^\\x00-\\x20\\x7f]*");

  /** A colon and a space stand between the name and the value of a header. */
  private static final int SEPARATOR_BYTES = 2;

  /** Memory of the objects of one header, without its text. */
  private static final int HEADER_OBJECT_BYTES = 128;

  static Http2Head of(Http2Headers received) {
    String method = received.method() == null ? "" : received.method().toString();
    String target = received.path() == null ? "" : received.path().toString();
    if (target.length() > HttpConnections.LINE_BYTES_MAX) {
      return refused(method, Refusals.LONG_LINE);
    }
    if (!TARGET.matcher(target).matches()) {
      return refused(method, Refusals.MALFORMED);
    }
    try {
      HttpHeaders headers = headers(received);
      int bytes = 0;
      for (Map.Entry<String, String> header : headers) {
        bytes += header.getKey().length() + SEPARATOR_BYTES + header.getValue().length();
      }
      int memory = target.length() + bytes + headers.size() * HEADER_OBJECT_BYTES;
      return bytes + method.length() > HttpConnections.HEADER_BYTES_MAX
          ? refused(method, Refusals.LONG_HEADERS)
          : new Http2Head(HttpMethod.valueOf(method).name(), target, headers, memory, null);
    } catch (IllegalArgumentException illegalCharacter) {
      return refused(method, Refusals.MALFORMED);
    }
  }

  private static HttpHeaders headers(Http2Headers received) {
    HttpHeaders headers = new DefaultHttpHeaders();
    for (Map.Entry<CharSequence, CharSequence> header : received) {
      if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
        headers.add(header.getKey(), header.getValue());
      }
    }
    if (received.authority() != null) {
      headers.set(HttpHeaderNames.HOST, received.authority());
    }
    return headers;
  }

  /** Keeps only whether the method is HEAD, whose response has no body. */
  private static Http2Head refused(String method, HttpReply refusal) {
    return new Http2Head(
        method.equals("HEAD") ? "HEAD" : "GET", "/", new DefaultHttpHeaders(), 0, refusal);
  }

  /** Returns the announced length of the body; -1 if there is none. Netty has checked it. */
  long bodyBytes() {
    return Long.parseLong(headers.get(HttpHeaderNames.CONTENT_LENGTH, "-1"));
  }
}
