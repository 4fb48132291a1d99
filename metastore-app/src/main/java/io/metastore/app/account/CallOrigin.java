package io.metastore.app.account;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What tells one connection from another. The clients of a proxy share its connections, so two
 * headers count too. A client may send any headers, so an origin must never decide a permission.
 *
 * @param connection the client's end of the connection; null if it has no address
 * @param forwardedFor the client's address as a proxy reports it, or empty
 * @param tokenHash hash of the call's token, or 0
 */
public record CallOrigin(@Nullable SocketAddress connection, String forwardedFor, int tokenHash) {
  /** Headers that describe the caller, which a request over HTTP passes on to its calls. */
  public static final List<String> HEADERS = List.of("x-forwarded-for", "user-agent");

  /** The program that embeds the member. No connection has an unresolved address. */
  static final CallOrigin PROGRAM =
      new CallOrigin(InetSocketAddress.createUnresolved("embedded", 0), "", 0);
}
