package io.metastore.raft.transport;

import io.metastore.api.net.Resolver;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This member's end of every connection between members.
 *
 * @param greeting who this member is
 * @param transport protocol of the connections
 * @param tls its certificate, and whom it trusts; empty for none. {@link TlsChoice} says where it
 *     is used
 * @param refusals log of connections that fail because the members do not fit together
 * @param routes ways to the other members
 * @param handshake first exchange on the connections that this member opens; empty for none
 * @param keys keys that members prove to each other
 */
public record LocalPeer(
    Greeting greeting,
    PeerTransport transport,
    Optional<PeerTls> tls,
    RefusalLog refusals,
    PeerRoutes routes,
    Optional<Handshake> handshake,
    Keyring keys) {
  /** Returns this end with another greeting. */
  public LocalPeer greeting(Greeting other) {
    return new LocalPeer(other, transport, tls, refusals, routes, handshake, keys);
  }

  /** Returns this end with another transport. */
  public LocalPeer transport(PeerTransport other) {
    return new LocalPeer(greeting, other, tls, refusals, routes, handshake, keys);
  }

  /** Returns this end with or without TLS. */
  LocalPeer tls(@Nullable PeerTls other) {
    return new LocalPeer(
        greeting, transport, Optional.ofNullable(other), refusals, routes, handshake, keys);
  }

  /** Returns this end with a handshake. */
  public LocalPeer handshake(Handshake first) {
    return new LocalPeer(greeting, transport, tls, refusals, routes, Optional.of(first), keys);
  }

  /** Returns the key of this member's cluster. */
  public PeerKey key() {
    return keys.of(greeting.cluster());
  }

  /** Returns this end without a handshake. */
  LocalPeer unintroduced() {
    return new LocalPeer(greeting, transport, tls, refusals, routes, Optional.empty(), keys);
  }

  /** Returns the end of a member that connects in the clear. */
  public static LocalPeer unsecured(Greeting greeting) {
    return of(greeting, null, Resolver.SYSTEM);
  }

  /** Returns the end of a member that has a certificate. */
  public static LocalPeer secured(Greeting greeting, PeerTls tls) {
    return of(greeting, tls, Resolver.SYSTEM);
  }

  static LocalPeer of(Greeting greeting, @Nullable PeerTls tls, Resolver resolver) {
    RefusalLog log = new RefusalLog();
    return new LocalPeer(
        greeting,
        new BuiltInTransport(),
        Optional.ofNullable(tls),
        log,
        new PeerRoutes(resolver, log),
        Optional.empty(),
        new Keyring());
  }
}
