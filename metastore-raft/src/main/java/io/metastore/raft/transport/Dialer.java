package io.metastore.raft.transport;

import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;

/**
 * Start of each connection that this member opens, with any transport: the choice of a route, the
 * check of the cluster and the member that answer, and the {@link Handshake} with its {@link
 * CallerProof}. Stateless.
 */
final class Dialer {
  private Dialer() {}

  /**
   * Connects a channel to a member. Closes the channel if that fails.
   *
   * @param channel closing it ends this method, too
   * @param timeout for the connection, and for the handshake
   * @param greetingMax for TLS and the greeting, which may be slow when a machine is busy
   * @return the proof, which has the greeting of the other member
   * @throws ProtocolException if another member than the wanted one answers
   */
  static CallerProof open(
      PeerChannel channel, PeerAddress to, LocalPeer own, Duration timeout, Duration greetingMax)
      throws IOException {
    PeerRoutes.Route route = null;
    try {
      route = own.routes().next(to);
      own.routes().connect(channel, route, timeout);
      return introduce(channel, route, own, timeout, greetingMax);
    } catch (IOException | RuntimeException e) {
      if (route != null) {
        own.routes().failed(to, route);
      }
      channel.close();
      throw e;
    }
  }

  private static CallerProof introduce(
      PeerChannel channel,
      PeerRoutes.Route route,
      LocalPeer own,
      Duration timeout,
      Duration greetingMax)
      throws IOException {
    TlsChoice choice = own.routes().tls();
    String address = route.to().address();
    try {
      PeerTls tls = own.tls().filter(usable -> choice.isUsedAt(address)).orElse(null);
      Greeting peer = channel.greet(tls, greetingMax);
      own.greeting().requireSameCluster(peer);
      if (!route.to().accepts(peer)) {
        throw new ProtocolException(
            "member "
                + Long.toHexString(peer.member())
                + " answers at the address of member "
                + Long.toHexString(route.to().member()));
      }
      CallerProof proof = new CallerProof(own, route.to(), peer, tls != null);
      if (own.handshake().isPresent()) {
        Handshake handshake = own.handshake().get();
        channel.setReadTimeout(timeout);
        CallerProof.Exchange exchange =
            (kind, body) -> {
              channel.write(Frame.request(kind, 0, body));
              return channel.read().answer();
            };
        byte[] question = handshake.question(peer.member());
        handshake.answered(peer.member(), proof.ask(exchange, RequestKind.QUESTION, question));
        channel.setReadTimeout(Duration.ZERO);
      }
      return proof;
    } catch (IOException e) {
      // A new node must not bring a port in the clear into a cluster with TLS.
      if (!own.greeting().equals(Greeting.STRANGER)) {
        choice.failed(address, e);
      }
      own.refusals().add(route.socket(), true, e);
      throw e;
    }
  }
}
