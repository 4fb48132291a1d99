package io.metastore.app.grpc;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Metadata that etcd's clients send with a call, except the caller's token. */
final class RequestHeaders {
  /** The character that Java puts in the place of bytes that are not UTF-8. */
  static final String INVALID = "\ufffd";

  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> API_VERSION =
      InternalMetadata.keyOf("client-api-version", new Utf8());

  static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

  private RequestHeaders() {}

  /** Returns the length of all names and values. */
  static long bytes(Metadata headers) {
    long bytes = 0;
    for (byte[] nameOrValue : InternalMetadata.serialize(headers)) {
      bytes += nameOrValue.length;
    }
    return bytes;
  }

  /** Returns true if the client demands a leader. */
  static boolean demandsLeader(Metadata headers) {
    return "true".equals(headers.get(HAS_LEADER));
  }

  /**
   * Returns the API version that the client was built for; null if it sends none, and {@link
   * #INVALID} if it is not UTF-8.
   */
  static @Nullable String apiVersion(Metadata headers) {
    return headers.get(API_VERSION);
  }

  /**
   * Returns true if the client opens a stream of watches or renewals again, and its program sees no
   * error. etcd's Go client and our Java client do. jetcd passes each end of a stream to its
   * program as an error, and many other clients do not resume.
   */
  static boolean resumesStreams(Metadata headers) {
    return isGoClient(headers) || isOurClient(headers);
  }

  /** Returns true for etcd's Go client. Only that client sends an API version. */
  static boolean isGoClient(Metadata headers) {
    return headers.containsKey(API_VERSION);
  }

  /** Returns true for our Java client. */
  static boolean isOurClient(Metadata headers) {
    String agent = headers.get(USER_AGENT);
    return agent != null && agent.startsWith("metastore-java ");
  }

  /** Reader of a text that may not be ASCII. gRPC's own would replace such characters. */
  private static final class Utf8 implements InternalMetadata.TrustedAsciiMarshaller<String> {
    @Override
    public byte[] toAsciiString(String value) {
      return value.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String parseAsciiString(byte[] serialized) {
      String text = new String(serialized, StandardCharsets.UTF_8);
      return text.contains(INVALID) ? INVALID : text;
    }
  }
}
