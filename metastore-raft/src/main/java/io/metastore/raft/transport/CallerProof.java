package io.metastore.raft.transport;

import com.google.protobuf.ByteString;
import io.metastore.core.message.KeyAnswer;
import io.metastore.core.message.KeyChallenge;
import io.metastore.core.message.KeyQuestion;
import io.metastore.raft.options.PeerUrls;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.util.List;

/**
 * Proof of the {@link PeerKey} on a connection that this member has opened. The other end proves
 * the key first, so a stranger at a member's address is sent nothing.
 *
 * <pre>
 *   caller ── nonce ──────────▶ callee
 *          ◀─ nonce, proof ───
 *          ── proof ──────────▶
 * </pre>
 *
 * <p>A member without a key sends none of this, until the other end refuses its first request.
 *
 * <p>One thread proves at a time; any thread may call {@link #isTrusted}.
 */
final class CallerProof {
  /** Request on the connection that waits for its answer. */
  @FunctionalInterface
  interface Exchange {
    byte[] ask(RequestKind kind, byte[] body) throws IOException;
  }

  private final LocalPeer own;
  private final PeerAddress address;
  private final Greeting peer;
  private final PeerKey key;
  private final boolean certified;
  // Never returns to false.
  private volatile boolean proven;

  /**
   * Begins without a proof.
   *
   * @param secured true if the connection has TLS
   */
  CallerProof(LocalPeer own, PeerAddress address, Greeting peer, boolean secured) {
    this.own = own;
    this.address = address;
    this.peer = peer;
    long cluster = own.greeting().cluster();
    key = own.keys().of(cluster == 0 ? peer.cluster() : cluster);
    certified = secured && own.keys().trustsCertificates();
  }

  /** Returns the greeting of the other end. */
  Greeting peer() {
    return peer;
  }

  boolean isCertified() {
    return certified;
  }

  /** Returns true if this member may send requests. That ends if it closes without a proof. */
  boolean isTrusted() {
    return outlastsClosing() || !key.isClosed();
  }

  /** Returns true if the connection can still be used when this member has closed. */
  boolean outlastsClosing() {
    return proven || certified;
  }

  /** Sends a request, after the proof that either end demands. Blocks. */
  byte[] ask(Exchange exchange, RequestKind kind, byte[] body) throws IOException {
    if (!outlastsClosing() && (key.isClosed() || key.held().isPresent())) {
      authenticate(exchange);
    }
    try {
      return exchange.ask(kind, body);
    } catch (RequestFailedException e) {
      if (!String.valueOf(e.getMessage()).contains(CalleeProof.NO_PROOF)) {
        throw e;
      }
      authenticate(exchange);
      return exchange.ask(kind, body);
    }
  }

  private void authenticate(Exchange exchange) throws IOException {
    boolean demanded = prove(exchange);
    if (!proven && demanded && !key.isRequired()) {
      key.demandedBy(new PeerAddress(peer.member(), address.address()));
      own.keys().fetch().fromDemander(own, key, address);
      demanded = prove(exchange);
    }
    if (proven || (!demanded && isTrusted())) {
      return;
    }
    if (demanded) {
      throw new ProtocolException(
          "the other side has another peer key, so its cluster was founded or restored at another"
              + " time; empty the data directories of the cluster that you do not want");
    }
    // No warning, because a new member asks for the key at once.
    throw new IOException("the other side has not proved the cluster's peer key");
  }

  /** Tries the proof with the key at hand. Returns true if the other end demands one. Blocks. */
  boolean prove(Exchange exchange) throws IOException {
    ByteString nonce = Secret.random();
    KeyChallenge.Builder challenge = KeyChallenge.newBuilder().setNonce(nonce);
    List<URI> urls = own.routes().advertised();
    if (key.isRequired() && !urls.isEmpty()) {
      challenge.setRequiredAt(PeerUrls.address(urls));
    }
    KeyAnswer answer = ask(exchange, KeyQuestion.newBuilder().setChallenge(challenge));
    Secret secret = key.held().map(PeerKey.Held::secret).orElse(null);
    var nonces = new PeerKey.Nonces(nonce, answer.getNonce());
    if (secret != null
        && Secret.areEqual(
            key.proof(secret, false, own.greeting(), peer, nonces), answer.getProof())) {
      ByteString proof = key.proof(secret, true, own.greeting(), peer, nonces);
      var _ = ask(exchange, KeyQuestion.newBuilder().setProof(proof));
      proven = true;
      if (answer.getRequired()) {
        key.require(secret.fingerprint());
      }
    }
    return answer.getRequired();
  }

  static KeyAnswer ask(Exchange exchange, KeyQuestion.Builder question) throws IOException {
    return KeyAnswer.parseFrom(exchange.ask(RequestKind.KEY, question.build().toByteArray()));
  }
}
