package io.metastore.raft.transport;

import com.google.protobuf.ByteString;
import io.metastore.core.message.KeyAnswer;
import io.metastore.core.message.KeyDelivery;
import io.metastore.core.message.KeyQuestion;
import io.metastore.core.message.KeyRequest;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.RootPassword;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Way of the {@link PeerKey} to a member that lacks it. The member shows the token of automatic
 * membership or the password of root. Without either, it has the key delivered to its peer URL.
 *
 * <p>No credential is sent in the clear: it encrypts the request and the answer. So only a member
 * that knows the hash of root's password can read the password. A member with a credential takes no
 * other key than one that is encrypted with it, unless a certificate or a fingerprint vouches for
 * that key.
 *
 * <p>Thread-safe. One fetch runs at a time.
 */
public final class KeyFetch {
  /** Purposes of what is encrypted. */
  static final String CREDENTIAL = "credential";

  static final String KEY = "key";

  /** Limit for a connection, and for the answer to a delivery. */
  static final Duration STEP_MAX = Duration.ofSeconds(3);

  private static final Duration ANSWER_MAX = STEP_MAX.multipliedBy(4);

  /** Time for which a refusal stands, because a check of a password is costly for both ends. */
  private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(2);

  private static final String UNSEALED =
      "the other side has not proved this member's token of automatic membership, or its password of"
          + " root. If the cluster has neither, start this member without --auto-cluster and"
          + " --initial-root-password-file";

  private record Refusal(String reason, long nanos) {}

  private final Keyring keys;
  // Held during a fetch, which may open the peer port for a moment.
  private final ReentrantLock lock = new ReentrantLock();
  // By the nonce of the request.
  private final Map<ByteString, CompletableFuture<KeyDelivery>> awaited = new ConcurrentHashMap<>();
  // By the address of the member.
  private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();
  // Guarded by lock. The port that was opened last.
  private @Nullable IncomingConnections port;

  KeyFetch(Keyring keys) {
    this.keys = keys;
  }

  /** Opens the peer port, while no fetch has it open. */
  PeerListener openPort(PeerListener.Opener opener) throws IOException {
    lock();
    try {
      PeerListener opened = opener.open();
      port = opened.callers();
      return opened;
    } finally {
      lock.unlock();
    }
  }

  private void lock() throws InterruptedIOException {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("this member stops");
    }
  }

  /** Gets the required key from a member that demands it, unless another thread has got it. */
  public void fromDemander(LocalPeer own, PeerKey key, PeerAddress member) throws IOException {
    lock();
    try {
      if (!key.isRequired()) {
        // A closed member knows the fingerprint, and adopts no other key.
        Optional.of(from(own, member, key.isClosed()))
            .filter(PeerKey.Held::required)
            .ifPresent(key::adopt);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Asks a member for its key. Blocks.
   *
   * @param checked true if the caller compares the key with the cluster's fingerprint
   * @throws ProtocolException if this member has no right to the key
   */
  public PeerKey.Held from(LocalPeer own, PeerAddress member, boolean checked) throws IOException {
    Refusal last = refusals.get(member.address());
    if (last != null && System.nanoTime() - last.nanos() < REFUSAL_PAUSE.toNanos()) {
      throw new ProtocolException(last.reason());
    }
    ByteString nonce = Secret.random();
    lock();
    try (var connection = new SerialConnection(member, own.unintroduced(), STEP_MAX, ANSWER_MAX)) {
      return ask(own, connection::exchange, nonce, checked || connection.isCertified());
    } catch (ProtocolException e) {
      own.refusals().add(member, e);
      refusals.put(
          member.address(), new Refusal(String.valueOf(e.getMessage()), System.nanoTime()));
      throw e;
    } finally {
      awaited.remove(nonce);
      lock.unlock();
    }
  }

  private PeerKey.Held ask(
      LocalPeer own, CallerProof.Exchange member, ByteString nonce, boolean vouched)
      throws IOException {
    RootPassword root = keys.member().map(m -> m.security().password()).orElse(RootPassword.NONE);
    Optional<String> password = root.own();
    KeyRequest.Builder request =
        KeyRequest.newBuilder()
            .setNonce(nonce)
            .setMember(keys.isBlank() ? 0 : own.greeting().member())
            .addAllPeerUrls(own.routes().advertised().stream().map(URI::toString).toList())
            .setWantsSalt(password.isPresent());
    Optional<Secret> credential = keys.token();
    credential.ifPresent(
        token -> request.setSealedByToken(token.seal(CREDENTIAL, nonce, ByteString.EMPTY)));
    boolean takesUnsealed = vouched || (credential.isEmpty() && password.isEmpty());
    CompletableFuture<KeyDelivery> delivery = new CompletableFuture<>();
    awaited.put(nonce, delivery);
    KeyAnswer answer = ask(member, request);
    byte[] salt = answer.getSalt().toByteArray();
    if (answer.getListen() && takesUnsealed) {
      answer = askListening(own, member, request.clone().setListening(true));
    }
    boolean given = (delivery.isDone() && takesUnsealed) || !answer.getSealedKey().isEmpty();
    if (password.isPresent() && salt.length > 0 && !given) {
      root.requireUsualCost(salt);
      credential = root.hash(password.get(), salt).map(ByteString::copyFrom).map(Secret::new);
      if (credential.isPresent()) {
        ByteString text = ByteString.copyFromUtf8(password.get());
        answer =
            ask(member, request.setSealedPassword(credential.get().seal(CREDENTIAL, nonce, text)));
        if (answer.getListen()) {
          answer = askListening(own, member, request.setListening(true));
        }
      }
    }
    if (takesUnsealed && delivery.isDone() && !delivery.join().getKey().isEmpty()) {
      return held(delivery.join().getKey(), delivery.join().getRequired());
    }
    if (!answer.getRefusal().isEmpty()) {
      throw new ProtocolException(answer.getRefusal());
    }
    if (!answer.getObstacle().isEmpty()) {
      throw new IOException("the member gives no peer key yet: " + answer.getObstacle());
    }
    ByteString sealed = answer.getSealedKey();
    Optional<ByteString> opened = credential.flatMap(secret -> secret.open(KEY, nonce, sealed));
    if (opened.isEmpty() && !takesUnsealed) {
      // No refusal for good, because another member may be able to prove it.
      throw new IOException(UNSEALED);
    }
    return held(opened.orElse(answer.getKey()), answer.getRequired());
  }

  private static KeyAnswer ask(CallerProof.Exchange member, KeyRequest.Builder request)
      throws IOException {
    return CallerProof.ask(member, KeyQuestion.newBuilder().setRequest(request));
  }

  @SuppressWarnings("try") // The port is only kept open.
  private KeyAnswer askListening(
      LocalPeer own, CallerProof.Exchange member, KeyRequest.Builder request) throws IOException {
    if (port != null && port.isOpen()) {
      return ask(member, request);
    }
    RequestHandler none =
        (from, kind, body) -> {
          throw new IOException("it is in no cluster yet");
        };
    try (PeerListener temporary =
        PeerListener.open(
            keys.member().map(MemberOptions::name).orElse("") + "/joining",
            keys.member().map(MemberOptions::peerSockets).orElse(List.of()),
            own.greeting(Greeting.STRANGER),
            none)) {
      return ask(member, request);
    }
  }

  private static PeerKey.Held held(ByteString key, boolean required) throws IOException {
    if (key.isEmpty()) {
      throw new IOException("the member has sent no peer key");
    }
    return new PeerKey.Held(new Secret(key), required);
  }

  /** Receives a key at the peer port. Only the member that was asked knows the nonce. */
  void delivered(KeyDelivery delivery) throws IOException {
    CompletableFuture<KeyDelivery> waiting = awaited.get(delivery.getNonce());
    if (waiting == null) {
      throw new IOException("another process listens there");
    }
    waiting.complete(delivery);
  }
}
