package io.metastore.protocol;

import io.metastore.core.task.Failures;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Reason why a server gives no answer, as far as the failure of the connection shows it. */
public enum Obstacle {
  /** The failure shows nothing: the server may be down, frozen, overloaded or cut off. */
  SILENCE("no answer"),
  /** The host, or a firewall, has refused the connection. */
  CLOSED_PORT("connection refused, the port is closed"),
  /** The name in the URL cannot be resolved. */
  UNKNOWN_HOST("its host name has no address"),
  /** The server's certificate has expired. */
  EXPIRED("its certificate has expired"),
  /** The caller does not trust the server's CA. */
  UNTRUSTED("its certificate was not issued by a trusted authority"),
  /** The server's certificate is for another host or purpose, is revoked, or is not valid yet. */
  UNFIT("its certificate is not accepted"),
  /** The server has refused the caller's certificate, or demands one. */
  CALLER_REFUSED("it does not accept the caller's certificate"),
  /** The caller uses TLS, and the server does not. */
  NO_TLS("it uses no TLS"),
  /** The server is of another cluster, has another transport, or is no member. */
  MISFIT("the server at its address does not fit this cluster");

  private final String text;

  Obstacle(String text) {
    this.text = text;
  }

  /** Returns the reason in plain words, in which "it" is the server. */
  public String text() {
    return text;
  }

  /** Returns true if a server runs at the address, but TLS fails. */
  public boolean isOfTls() {
    return List.of(EXPIRED, UNTRUSTED, UNFIT, CALLER_REFUSED, NO_TLS).contains(this);
  }

  /** Returns true if a new attempt would fail in the same way until somebody acts. */
  public boolean isDefinite() {
    return this == CLOSED_PORT || isOfTls();
  }

  /** Returns the obstacle with a name. Another release may send an unknown name, or none. */
  public static Obstacle named(String name) {
    return Stream.of(values()).filter(each -> each.name().equals(name)).findAny().orElse(SILENCE);
  }

  /** Returns the obstacle that a failure or one of its causes shows. */
  public static Obstacle of(@Nullable Throwable failure) {
    List<Throwable> chain = failure == null ? List.of() : Failures.chain(failure).toList();
    if (has(chain, CertificateExpiredException.class, "")) {
      return EXPIRED;
    } else if (has(chain, CertificateException.class, "trusted authority|certification path")) {
      return UNTRUSTED;
    } else if (has(chain, CertificateException.class, "")) {
      return UNFIT;
    } else if (has(chain, SSLException.class, "fatal alert: (\\w*certificate|unknown_ca)")) {
      return CALLER_REFUSED;
    } else if (has(chain, SSLException.class, "not an SSL/TLS record|unrecognized SSL message")) {
      return NO_TLS;
    } else if (has(chain, ProtocolException.class, "")) {
      return MISFIT;
    } else if (has(chain, UnknownHostException.class, "")) {
      return UNKNOWN_HOST;
    }
    // The class also stands for a timeout.
    return has(chain, ConnectException.class, "refused") ? CLOSED_PORT : SILENCE;
  }

  private static boolean has(List<Throwable> chain, Class<?> type, String words) {
    return chain.stream()
        .filter(type::isInstance)
        .anyMatch(cause -> String.valueOf(cause.getMessage()).matches("(?s).*(" + words + ").*"));
  }

  /** Returns the text of a failure's obstacle. That of an unfit certificate names the flaw. */
  public static String describe(Throwable failure) {
    Obstacle obstacle = of(failure);
    Optional<String> flaw =
        Failures.chain(failure)
            .filter(cause -> obstacle == UNFIT && cause instanceof CertificateException)
            .findFirst()
            .map(Throwable::getMessage);
    return obstacle.text + flaw.map(text -> ": " + text).orElse("");
  }
}
