package io.metastore.raft.transport;

import com.google.protobuf.ByteString;
import io.metastore.core.message.KeyAnswer;
import io.metastore.core.message.KeyChallenge;
import io.metastore.core.message.KeyQuestion;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Proof of the {@link PeerKey} on a connection to the peer port; see {@link CallerProof}. It
 * answers the requests of the kind {@code KEY}, which are all that a stranger may send to a closed
 * member. Thread-safe; nothing blocks.
 */
final class CalleeProof {
  /** Reason for the refusal of any other request. */
  static final String NO_PROOF =
      "the member admits only peers that prove the cluster's peer key (MetaStore 0.9.0 or later)";

  private final LocalPeer own;
  private final SocketAddress remote;
  private final PeerKey key;
  private final boolean certified;
  // The proof that the last challenge has made due.
  private volatile @Nullable ByteString expected;
  // Never returns to false.
  private volatile boolean proven;

  CalleeProof(LocalPeer own, SocketAddress remote) {
    this.own = own;
    this.remote = remote;
    key = own.key();
    certified = own.keys().trustsCertificates();
  }

  /** Returns true if the other end may send any request. */
  boolean isTrusted() {
    return proven || certified || !key.isClosed();
  }

  CompletableFuture<byte[]> answer(Greeting from, byte[] body) throws IOException {
    KeyQuestion question = KeyQuestion.parseFrom(body);
    KeyAnswer.Builder answer = KeyAnswer.newBuilder();
    switch (question.getStepCase()) {
      case CHALLENGE -> challenged(from, question.getChallenge(), answer);
      case PROOF -> check(question.getProof());
      case DELIVERY -> own.keys().fetch().delivered(question.getDelivery());
      case REQUEST -> {
        return own.keys()
            .issuer()
            .orElseThrow(() -> new IOException("the member does not run yet"))
            .answer(question.getRequest(), RefusalLog.host(remote))
            .thenApply(this::logged);
      }
      case STEP_NOT_SET -> throw Misfits.noMember();
    }
    return CompletableFuture.completedFuture(answer.build().toByteArray());
  }

  private void challenged(Greeting from, KeyChallenge challenge, KeyAnswer.Builder answer) {
    if (!challenge.getRequiredAt().isEmpty() && !key.isRequired() && from.member() != 0) {
      key.demandedBy(new PeerAddress(from.member(), challenge.getRequiredAt()));
    }
    PeerKey.Held held = key.held().orElse(null);
    if (held != null) {
      var nonces = new PeerKey.Nonces(challenge.getNonce(), Secret.random());
      expected = key.proof(held.secret(), true, from, own.greeting(), nonces);
      answer.setRequired(held.required()).setNonce(nonces.callee());
      answer.setProof(key.proof(held.secret(), false, from, own.greeting(), nonces));
    }
  }

  private void check(ByteString proof) throws ProtocolException {
    ByteString due = expected;
    expected = null;
    if (due == null || !Secret.areEqual(due, proof)) {
      throw new ProtocolException("the other side has not proved the cluster's peer key");
    }
    proven = true;
  }

  private byte[] logged(KeyAnswer.Builder answer) {
    if (!answer.getRefusal().isEmpty()) {
      own.refusals().add(remote, false, new ProtocolException(answer.getRefusal()));
    }
    return answer.build().toByteArray();
  }
}
