package io.metastore.app.http;

import io.metastore.api.error.ErrorCode;

/** Responses to requests that reach no endpoint, in both versions of HTTP. */
final class Refusals {
  static final HttpReply LONG_LINE = exhausted(414, "request line is too long");
  static final HttpReply LONG_HEADERS = exhausted(431, "headers are too long");
  static final HttpReply NO_MEMORY = exhausted(429, ErrorCode.REQUEST_TOO_MANY_REQUESTS.text());
  static final HttpReply MALFORMED =
      HttpReply.problem(400, ErrorCode.Status.INVALID_ARGUMENT.value(), "malformed HTTP request");

  private Refusals() {}

  static HttpReply longBody(int bytesMax) {
    return exhausted(413, "body is longer than " + bytesMax + " bytes");
  }

  private static HttpReply exhausted(int status, String detail) {
    return HttpReply.problem(status, ErrorCode.Status.RESOURCE_EXHAUSTED.value(), detail);
  }
}
