package io.metastore.app.gateway;

import io.grpc.Metadata;
import io.metastore.app.account.CallOrigin;
import io.metastore.app.http.HttpCall;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Locale;
import java.util.Map;

/**
 * Headers of an HTTP request as metadata of a gRPC call: the token, the origin, and what the client
 * sends with the prefix {@code Grpc-Metadata-}, such as {@code Grpc-Metadata-hasleader: true}.
 */
final class CallMetadata {
  /** Scheme of tokens, and the name of the protocol of WebSockets that carry one. */
  static final String BEARER = "Bearer";

  private static final String PREFIX = "grpc-metadata-";

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private CallMetadata() {}

  static Metadata of(HttpCall call) {
    Metadata metadata = new Metadata();
    for (Map.Entry<String, String> header : call.headers()) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (name.equals(AUTHORIZATION.name())) {
        metadata.put(AUTHORIZATION, header.getValue());
      } else if (CallOrigin.HEADERS.contains(name)) {
        put(metadata, name, header.getValue());
      } else if (name.startsWith(PREFIX) && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        put(metadata, name.substring(PREFIX.length()), header.getValue());
      }
    }
    return metadata;
  }

  private static void put(Metadata metadata, String name, String value) {
    try {
      metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    } catch (IllegalArgumentException e) {
      // As in etcd, a name that gRPC does not allow is left out: no service could ask for it.
      return;
    }
  }

  /**
   * Returns the metadata of a WebSocket. Browsers cannot add headers to its request, so the token
   * may come as {@code Sec-WebSocket-Protocol: Bearer, <token>}.
   */
  static Metadata ofWebSocket(HttpCall call) {
    Metadata metadata = of(call);
    String protocol = call.header(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
    if (protocol.startsWith(BEARER + ",")) {
      metadata.discardAll(AUTHORIZATION);
      metadata.put(AUTHORIZATION, protocol.substring(BEARER.length() + 1).strip());
    }
    return metadata;
  }
}
