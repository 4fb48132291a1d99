package io.metastore.raft.peerkey;

import com.google.protobuf.ByteString;
import io.metastore.api.net.Resolver;
import io.metastore.api.net.Urls;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.AuthState;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.message.KeyAnswer;
import io.metastore.core.message.KeyRequest;
import io.metastore.core.message.Member;
import io.metastore.core.message.User;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.RootPassword;
import io.metastore.raft.transport.KeyApplicant;
import io.metastore.raft.transport.Keyring;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Decides which nodes get the peer key. A node gets it if one of these holds:
 *
 * <ul>
 *   <li>It has a peer certificate, the token of automatic membership, or the password of root.
 *   <li>It listens at the peer URL of a member that has not had the key. That member has never run,
 *       or the node has its data. It is no instance, whose address may have passed to a stranger.
 *   <li>No client needs a credential any more.
 * </ul>
 *
 * <p>A member without a leader decides by its own store, because the node that asks may be the
 * voter that an election needs. Its store may have a replaced password, so it gives the key for a
 * password only to a process that listens at the peer URL of a voter.
 *
 * <p>Thread-safe. Each answer is made by a task of its own, so {@link #answer} does not block.
 */
public final class KeyIssuer implements Keyring.Issuer {
  /** Refusal of an instance with another token of automatic membership. */
  public static final String OTHER_TOKEN = "it has another cluster token";

  private static final String NO_CREDENTIAL =
      "the cluster's clients need a credential, and so does a member without the cluster's peer key:"
          + " add it with `member add`, after `member remove` if it replaces a member. A server may"
          + " instead have the password of root in --initial-root-password-file";
  private static final String WRONG_PASSWORD =
      "a member without the cluster's peer key needs the present password of root, but"
          + " --initial-root-password-file has another one";

  private static final int UNANSWERED_MAX = 32;
  private static final int URLS_MAX = 16;
  private static final Duration BARRIER_MAX = Duration.ofSeconds(2);

  /** Time after a wrong password until the same host may try another. */
  private static final Duration GUESS_PAUSE = Duration.ofSeconds(1);

  private final RootPassword bcrypt;
  private final boolean guardsClients;
  private final LocalPeer own;
  private final PublishedViews views;
  private final Consensus consensus;
  private final BooleanSupplier readable;
  private final TaskScope scope;
  private final Semaphore room = new Semaphore(UNANSWERED_MAX);
  private final Set<InetAddress> guessing = ConcurrentHashMap.newKeySet();

  KeyIssuer(
      MemberOptions options,
      LocalPeer own,
      PublishedViews views,
      Consensus consensus,
      BooleanSupplier readable,
      TaskScope scope) {
    this.bcrypt = options.security().password();
    this.guardsClients = options.security().guardsClients();
    this.own = own;
    this.views = views;
    this.consensus = consensus;
    this.readable = readable;
    this.scope = scope;
  }

  @Override
  public CompletableFuture<KeyAnswer.Builder> answer(KeyRequest request, InetAddress host) {
    PeerKey.Held key = own.key().held().orElse(null);
    if (key == null) {
      return CompletableFuture.completedFuture(later("it has none itself"));
    }
    if (!room.tryAcquire()) {
      return CompletableFuture.completedFuture(later("too many nodes ask at once"));
    }
    KeyApplicant node = new KeyApplicant(request, own, key);
    CompletableFuture<KeyAnswer.Builder> answer = new CompletableFuture<>();
    try {
      scope.fork("key-request", () -> answer(node, host, answer));
    } catch (IllegalStateException stopping) {
      answer.complete(later("it stops"));
    }
    return answer;
  }

  private void answer(
      KeyApplicant node, InetAddress host, CompletableFuture<KeyAnswer.Builder> answer)
      throws InterruptedException {
    try {
      answer.complete(decide(node, host));
    } catch (RuntimeException e) {
      // No request of a stranger may stop this member.
      answer.completeExceptionally(e);
    } finally {
      answer.complete(later("it stops"));
      room.release();
    }
  }

  private KeyAnswer.Builder decide(KeyApplicant node, InetAddress host)
      throws InterruptedException {
    Optional<KeyAnswer.Builder> forToken = node.giveForToken();
    if (forToken.isPresent() || own.keys().trustsCertificates()) {
      return forToken.orElseGet(node::give);
    }
    if (node.hasOtherToken()) {
      return KeyAnswer.newBuilder().setRefusal(OTHER_TOKEN);
    }
    boolean hasLeader = consensus.status().hasLeader();
    if (!(hasLeader ? catchUp() : readable.getAsBoolean())) {
      return later("it has not caught up with its cluster");
    }
    KeyTable table = KeyTable.read(views);
    Optional<ByteString> hash = rootHash();
    boolean offersPassword = hash.isPresent() && node.request().getWantsSalt();
    if (table.key().getRequired() && !table.guardsClients() && !guardsClients && !offersPassword) {
      return node.give();
    }
    if (hash.isPresent() && !node.request().getSealedPassword().isEmpty()) {
      return hasLeader ? check(node, hash.get(), host) : checkVoter(node, hash.get(), host, table);
    }
    Optional<Member> invited =
        table.members().stream()
            .filter(member -> !table.isHolder(member.getID()) && isOf(node, member))
            .filter(
                member ->
                    !node.asksInstance()
                        || member.getName().isEmpty()
                        || member.getMetastoreReplica())
            .findFirst();
    if (invited.isPresent() && node.request().getListening()) {
      return deliver(node, invited.get());
    }
    KeyAnswer.Builder answer = KeyAnswer.newBuilder().setListen(invited.isPresent());
    if (offersPassword) {
      return answer.setSalt(KeyApplicant.salt(hash.get()));
    }
    return invited.isPresent() ? answer : refusal(NO_CREDENTIAL);
  }

  private boolean catchUp() throws InterruptedException {
    try {
      var _ = consensus.readBarrier().await(BARRIER_MAX).get();
      return true;
    } catch (ExecutionException e) {
      return false;
    }
  }

  private Optional<ByteString> rootHash() {
    return views
        .auth()
        .user(AuthState.ROOT)
        .map(User::getPassword)
        .filter(hash -> hash.size() > RootPassword.SALT_BYTES && !bcrypt.equals(RootPassword.NONE));
  }

  private KeyAnswer.Builder check(KeyApplicant node, ByteString hash, InetAddress host)
      throws InterruptedException {
    if (!guessing.add(host)) {
      return later("it checks another password from this host");
    }
    try {
      Optional<KeyAnswer.Builder> right = node.giveForPassword(hash, bcrypt);
      if (right.isEmpty()) {
        TaskScope.pause(GUESS_PAUSE.toNanos());
      }
      return right.orElseGet(() -> refusal(WRONG_PASSWORD));
    } finally {
      guessing.remove(host);
    }
  }

  private KeyAnswer.Builder checkVoter(
      KeyApplicant node, ByteString hash, InetAddress host, KeyTable table)
      throws InterruptedException {
    Optional<Member> voter =
        table.members().stream()
            .filter(member -> !member.getIsLearner() && hasUrlOf(node, member))
            .findFirst();
    if (voter.isEmpty()) {
      return later("it has no leader, and so only a voter may use the password of root");
    }
    if (!node.request().getListening()) {
      return KeyAnswer.newBuilder().setListen(true);
    }
    KeyAnswer.Builder checked = check(node, hash, host);
    try {
      // The key stays sealed, because the process there may have copied another one's request.
      if (!checked.getSealedKey().isEmpty()) {
        node.requireAt(PeerUrls.address(voter.get()));
      }
      return checked;
    } catch (IOException e) {
      return unreachable(voter.get(), e);
    }
  }

  /** Returns true if a node claims to be a member. Only the delivery shows whether it is. */
  private static boolean isOf(KeyApplicant node, Member member) {
    if (member.getID() == node.request().getMember()) {
      return true;
    }
    // A server publishes its client URLs at its first start.
    return member.getClientURLsCount() == 0 && hasUrlOf(node, member);
  }

  private static boolean hasUrlOf(KeyApplicant node, Member member) {
    return node.request().getPeerUrlsList().stream()
        .limit(URLS_MAX)
        .map(URI::create)
        .anyMatch(url -> PeerUrls.of(member).stream().anyMatch(own -> areSame(url, own)));
  }

  private static boolean areSame(URI one, URI other) {
    return PeerUrls.address(one).equals(PeerUrls.address(other))
        || Urls.areSame(one, other, Resolver.SYSTEM);
  }

  private static KeyAnswer.Builder deliver(KeyApplicant node, Member member) {
    try {
      node.deliver(PeerUrls.address(member));
      return KeyAnswer.newBuilder();
    } catch (IOException e) {
      return unreachable(member, e);
    }
  }

  private static KeyAnswer.Builder unreachable(Member member, IOException e) {
    return later(
        "it cannot reach this member at its peer URL %s (%s)"
            .formatted(member.getPeerURLs(0), e.getMessage()));
  }

  /** A member without a leader may not know of a new member, or of a new password. */
  private KeyAnswer.Builder refusal(String reason) {
    return consensus.status().hasLeader()
        ? KeyAnswer.newBuilder().setRefusal(reason)
        : later(reason);
  }

  private static KeyAnswer.Builder later(String reason) {
    return KeyAnswer.newBuilder().setObstacle(reason);
  }
}
