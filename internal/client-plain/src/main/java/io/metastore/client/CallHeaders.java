package io.metastore.client;

import io.grpc.Metadata;
import io.metastore.protocol.typed.RestoreHeader;

/** Headers of etcd's requests. */
final class CallHeaders {
  static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  static final Metadata.Key<String> RESTORE =
      Metadata.Key.of(RestoreHeader.NAME, Metadata.ASCII_STRING_MARSHALLER);

  private CallHeaders() {}

  /**
   * Returns new headers.
   *
   * @param needsLeader true if a member without a leader must refuse the request at once
   */
  static Metadata of(String token, boolean needsLeader) {
    Metadata headers = new Metadata();
    putToken(headers, token);
    if (needsLeader) {
      headers.put(HAS_LEADER, "true");
    }
    return headers;
  }

  /** Replaces the token. */
  static void putToken(Metadata headers, String token) {
    headers.discardAll(TOKEN);
    if (!token.equals(Session.NO_TOKEN)) {
      headers.put(TOKEN, token);
    }
  }
}
