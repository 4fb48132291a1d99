package io.metastore.raft.autopilot;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.transport.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Exchange of states between instances that have the same token. The token is the key that seals
 * the question and the answer. So a stranger at a listed address can read neither, and cannot forge
 * an answer.
 *
 * <p>An instance of 0.9.0 wants the token itself, and cannot prove it when it is asked. But its own
 * questions have the token and its address, and its leader asks all listed addresses once in each
 * {@code replace-after}. So the token goes only to an address that such a question has named.
 *
 * <p>Thread-safe.
 */
final class InstanceToken {
  /** Connection to another instance. */
  @FunctionalInterface
  interface Callee<E extends Exception> {
    PeerResponse ask(PeerRequest.Builder question) throws E, InterruptedException;
  }

  /** Stands for the answer of an instance that has refused a sealed question. */
  static final String UNPROVEN =
      "it runs MetaStore 0.9.0 and has not shown this instance's token, which its leader does at each address in its settings";

  private static final String QUESTION = "question";
  private static final String ANSWER = "answer";

  /** Short, because an address may pass to a stranger. */
  private static final Duration TRUST_MAX = Duration.ofSeconds(30);

  private record Asker(ByteString tokenFingerprint, String address) {}

  // The time of each one's last question. Static, because a removed member starts again to join.
  private static final Map<Asker, Long> PLAIN_ASKERS = new ConcurrentHashMap<>();

  private final String text;
  private final Secret secret;

  InstanceToken(AutoCluster settings) {
    text = settings.token();
    secret = Secret.ofToken(text);
  }

  /** Returns the addresses of the instances that have lately sent the token itself. */
  List<String> shownAt() {
    PLAIN_ASKERS.values().removeIf(nanos -> System.nanoTime() - nanos > TRUST_MAX.toNanos());
    ByteString own = secret.fingerprint();
    return PLAIN_ASKERS.keySet().stream()
        .filter(asker -> asker.tokenFingerprint().equals(own))
        .map(Asker::address)
        .toList();
  }

  /**
   * Returns the state of another instance, or a refusal. Blocks.
   *
   * @param trusted true if the callee may be told the token, should it need that
   */
  <E extends Exception> PeerResponse ask(Callee<E> callee, InstanceState own, boolean trusted)
      throws E, InterruptedException {
    ByteString nonce = Secret.random();
    // A leader with a fixed list learns by the id that an added member runs.
    var question = sealed(QUESTION, nonce, own).setNonce(nonce).setMember(own.getMember());
    PeerResponse answer = callee.ask(PeerRequest.newBuilder().setInstance(question));
    if (answer.hasInstance()) {
      return opened(ANSWER, nonce, answer.getInstance())
          .map(PeerResponse.newBuilder()::setInstance)
          .orElseGet(() -> refusal(Survey.OTHER_TOKEN))
          .build();
    }
    return trusted
        ? callee.ask(PeerRequest.newBuilder().setInstance(own.toBuilder().setToken(text)))
        : refusal(UNPROVEN).build();
  }

  /** Answers another instance, which gets the state only with the right token. Does not block. */
  PeerResponse.Builder answer(
      InstanceState question, Function<InstanceState, InstanceState.Builder> state) {
    ByteString nonce = question.getNonce();
    if (!nonce.isEmpty()) {
      return PeerResponse.newBuilder()
          .setInstance(
              opened(QUESTION, nonce, question)
                  .map(asker -> sealed(ANSWER, nonce, state.apply(asker).build()))
                  .orElseGet(InstanceState::newBuilder));
    }
    if (!Secret.areEqual(ByteString.copyFromUtf8(text), question.getTokenBytes())) {
      return refusal(Survey.OTHER_TOKEN);
    }
    PLAIN_ASKERS.put(new Asker(secret.fingerprint(), question.getAddress()), System.nanoTime());
    return PeerResponse.newBuilder().setInstance(state.apply(question));
  }

  private InstanceState.Builder sealed(String purpose, ByteString nonce, InstanceState state) {
    return InstanceState.newBuilder().setSealed(secret.seal(purpose, nonce, state.toByteString()));
  }

  private Optional<InstanceState> opened(String purpose, ByteString nonce, InstanceState envelope) {
    Optional<ByteString> content = secret.open(purpose, nonce, envelope.getSealed());
    try {
      return content.isEmpty()
          ? Optional.empty()
          : Optional.of(InstanceState.parseFrom(content.get()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("an instance has sealed a damaged state", e);
    }
  }

  private static PeerResponse.Builder refusal(String reason) {
    return PeerResponse.newBuilder().setRefusal(reason);
  }
}
