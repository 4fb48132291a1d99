package io.metastore.raft.transport;

import com.google.protobuf.ByteString;
import io.metastore.core.message.KeyAnswer;
import io.metastore.core.message.KeyDelivery;
import io.metastore.core.message.KeyQuestion;
import io.metastore.core.message.KeyRequest;
import io.metastore.raft.options.RootPassword;
import java.io.IOException;
import java.util.Optional;

/**
 * Node that asks this member for the {@link PeerKey}, by a {@link KeyFetch}. This class checks its
 * credentials and sends the key. The caller decides who gets the key.
 *
 * @param own this member's end of connections
 * @param key the key to send
 */
public record KeyApplicant(KeyRequest request, LocalPeer own, PeerKey.Held key) {
  /** Returns the answer that has the key in the clear. */
  public KeyAnswer.Builder give() {
    return KeyAnswer.newBuilder().setRequired(key.required()).setKey(key.secret().bytes());
  }

  /**
   * Returns the answer with the key if the node has this member's token of automatic membership.
   */
  public Optional<KeyAnswer.Builder> giveForToken() {
    return own.keys()
        .token()
        .filter(token -> open(token, request.getSealedByToken()).isPresent())
        .map(this::sealed);
  }

  /** Returns true if this member has a token of automatic membership. */
  public boolean asksInstance() {
    return own.keys().token().isPresent();
  }

  /** Returns true if the node has another token of automatic membership than this member. */
  public boolean hasOtherToken() {
    return asksInstance() && !request.getSealedByToken().isEmpty() && giveForToken().isEmpty();
  }

  /**
   * Returns the answer with the key if the node has the password with a hash. The hash alone is not
   * enough, because every backup has it. Blocks.
   */
  public Optional<KeyAnswer.Builder> giveForPassword(ByteString hash, RootPassword bcrypt) {
    Secret secret = new Secret(hash);
    return open(secret, request.getSealedPassword())
        .flatMap(password -> bcrypt.hash(password.toStringUtf8(), salt(hash).toByteArray()))
        .filter(computed -> Secret.areEqual(hash, ByteString.copyFrom(computed)))
        .map(right -> sealed(secret));
  }

  /** Returns the part of a hash with which a node can compute the rest from the password. */
  public static ByteString salt(ByteString hash) {
    return hash.substring(0, RootPassword.SALT_BYTES);
  }

  /** Sends the key to the process that listens at an address. Blocks. */
  public void deliver(String address) throws IOException {
    call(
        address, KeyDelivery.newBuilder().setKey(key.secret().bytes()).setRequired(key.required()));
  }

  /** Checks that the node listens at an address. Blocks. */
  public void requireAt(String address) throws IOException {
    call(address, KeyDelivery.newBuilder());
  }

  private void call(String address, KeyDelivery.Builder delivery) throws IOException {
    delivery.setNonce(request.getNonce());
    PeerAddress target = PeerAddress.anyMemberAt(address);
    try (var connection =
        new SerialConnection(target, own.unintroduced(), KeyFetch.STEP_MAX, KeyFetch.STEP_MAX)) {
      var _ = CallerProof.ask(connection::exchange, KeyQuestion.newBuilder().setDelivery(delivery));
    }
  }

  private Optional<ByteString> open(Secret credential, ByteString sealed) {
    return credential.open(KeyFetch.CREDENTIAL, request.getNonce(), sealed);
  }

  private KeyAnswer.Builder sealed(Secret credential) {
    return KeyAnswer.newBuilder()
        .setRequired(key.required())
        .setSealedKey(credential.seal(KeyFetch.KEY, request.getNonce(), key.secret().bytes()));
  }
}
