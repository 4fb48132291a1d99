package io.metastore.app.account;

import com.google.common.net.InetAddresses;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.metastore.app.auth.CertificateUser;
import io.metastore.core.fair.Flow;
import io.metastore.tools.terminal.SafeText;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Who has made a call, and on which connection. It is made from each call anew, so nothing that a
 * connection has proved outlasts that connection.
 *
 * @param user the user of the token or of the certificate; empty if there is none
 * @param program the first word of the user agent
 */
public record Account(CallOrigin origin, String user, String program) {
  private static final int NAME_CHARS_MAX = 64;

  private static final Metadata.Key<String> FORWARDED_FOR =
      Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

  /** What all connections of one caller have in common. */
  private record CallerName(
      String user, @Nullable Object host, String forwardedFor, String program) {}

  /** What all callers of one user have in common. */
  private record UserName(String user) {}

  /** Shortens the name of the program. */
  public Account {
    int space = program.indexOf(' ');
    program = shortened(space < 0 ? program : program.substring(0, space));
  }

  /** Returns the account of a call whose token, if it has one, is not checked yet. */
  public static Account of(Attributes connection, Metadata headers, @Nullable String token) {
    return new Account(
        new CallOrigin(
            connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            shortened(Objects.requireNonNullElse(headers.get(FORWARDED_FOR), "")),
            Objects.hashCode(token)),
        Objects.requireNonNullElse(connection.get(CertificateUser.KEY), ""),
        Objects.requireNonNullElse(headers.get(USER_AGENT), ""));
  }

  /** Returns the account of a request over HTTP, whose missing headers are empty. */
  public static Account of(SocketAddress connection, UnaryOperator<String> headers) {
    return new Account(
        new CallOrigin(connection, shortened(headers.apply(FORWARDED_FOR.name())), 0),
        "",
        headers.apply(USER_AGENT.name()));
  }

  /** Returns this account for the user that a token has proved. */
  public Account withUser(String proved) {
    return new Account(origin, proved, program);
  }

  static String shortened(String name) {
    return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
  }

  /** Returns the user, the caller and the connection, for the queues. */
  public Flow flow() {
    Object host =
        origin.connection() instanceof InetSocketAddress at ? at.getAddress() : origin.connection();
    return new Flow(
        user.isEmpty() ? null : new UserName(user),
        new CallerName(user, host, origin.forwardedFor(), program),
        origin);
  }

  /** Returns the address without a port. A forwarded address may be forged, so both are given. */
  String host() {
    if (origin.equals(CallOrigin.PROGRAM)) {
      return "embedded";
    }
    String peer =
        origin.connection() instanceof InetSocketAddress at && at.getAddress() != null
            ? InetAddresses.toUriString(at.getAddress())
            : "unix";
    return origin.forwardedFor().isEmpty() ? peer : origin.forwardedFor() + " via " + peer;
  }

  /** Returns the address with its port, or with a star for several connections. */
  String address(boolean exact) {
    return origin.forwardedFor().isEmpty()
            && origin.connection() instanceof InetSocketAddress at
            && !at.isUnresolved()
        ? host() + ":" + (exact ? Integer.toString(at.getPort()) : "*")
        : host();
  }

  /** Returns the caller without control characters, such as {@code ann@10.0.0.7:51234}. */
  @Override
  public String toString() {
    return SafeText.of((user.isEmpty() ? "" : shortened(user) + "@") + address(true));
  }
}
