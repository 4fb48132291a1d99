package io.metastore.raft.transport;

import java.util.Optional;

/**
 * This member's end of every connection between members.
 *
 * @param greeting who this member is
 * @param tls its certificate, and whom it trusts; empty for connections in the clear
 * @param refusals log of connections that fail because the members do not fit together
 * @param handshake first exchange on the connections that this member opens; empty for none
 */
public record LocalPeer(
    Greeting greeting, Optional<PeerTls> tls, RefusalLog refusals, Optional<Handshake> handshake) {
  /** Returns this end with another greeting. */
  public LocalPeer greeting(Greeting other) {
    return new LocalPeer(other, tls, refusals, handshake);
  }

  /** Returns this end with a handshake. */
  public LocalPeer handshake(Handshake first) {
    return new LocalPeer(greeting, tls, refusals, Optional.of(first));
  }

  /** Returns the end of a member that connects in the clear. */
  public static LocalPeer unsecured(Greeting greeting) {
    return new LocalPeer(greeting, Optional.empty(), new RefusalLog(), Optional.empty());
  }

  /** Returns the end of a member that uses TLS for every connection. */
  public static LocalPeer secured(Greeting greeting, PeerTls tls) {
    return new LocalPeer(greeting, Optional.of(tls), new RefusalLog(), Optional.empty());
  }
}
