package io.metastore.raft.transport;

import io.metastore.core.message.KeyAnswer;
import io.metastore.core.message.KeyRequest;
import io.metastore.raft.options.MemberOptions;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PeerKey} of each cluster that this process talks to, and the credentials with which it
 * gets a missing one. A node without an identity may meet several clusters. Thread-safe.
 */
public final class Keyring {
  /** Part of a running member that answers requests for its key. It does not block. */
  @FunctionalInterface
  public interface Issuer {
    /** Answers a request from a host. */
    CompletableFuture<KeyAnswer.Builder> answer(KeyRequest request, InetAddress host);
  }

  private final Map<Long, PeerKey> keys = new ConcurrentHashMap<>();
  private final KeyFetch fetch = new KeyFetch(this);
  // These four are set once, while the member starts.
  private volatile BooleanSupplier blank = () -> false;
  private volatile @Nullable MemberOptions member;
  private volatile @Nullable Secret token;
  private volatile @Nullable Issuer issuer;

  Keyring() {}

  /** Returns what this process knows of a cluster's key. */
  public PeerKey of(long cluster) {
    return keys.computeIfAbsent(cluster, PeerKey::new);
  }

  /**
   * Sets the member's peer port and credentials, before the first connection.
   *
   * @param isBlank returns true while the member has only derived its id, and has no data
   */
  public void setMember(MemberOptions options, BooleanSupplier isBlank) {
    member = options;
    blank = isBlank;
  }

  /** Makes the token of automatic membership a credential, before the first connection. */
  public void setToken(String text) {
    token = Secret.ofToken(text);
  }

  /** Begins to answer requests for the key. */
  public void setIssuer(Issuer started) {
    issuer = started;
  }

  /** Returns true if a peer's certificate takes the place of its proof. */
  public boolean trustsCertificates() {
    return member().filter(MemberOptions::demandsCertificates).isPresent();
  }

  /** Returns the exchange by which members get keys from each other. */
  public KeyFetch fetch() {
    return fetch;
  }

  Optional<MemberOptions> member() {
    return Optional.ofNullable(member);
  }

  boolean isBlank() {
    return blank.getAsBoolean();
  }

  Optional<Secret> token() {
    return Optional.ofNullable(token);
  }

  Optional<Issuer> issuer() {
    return Optional.ofNullable(issuer);
  }
}
