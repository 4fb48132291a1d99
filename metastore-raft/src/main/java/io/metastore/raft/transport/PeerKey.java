package io.metastore.raft.transport;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What this process knows of the key that the members of one cluster prove to each other.
 *
 * <p>A key is <i>provisional</i> at first, and another one may replace it. Once the cluster has
 * decided to use the key, it is <i>required</i>, and never changes. This member is then
 * <i>closed</i>: it talks only to peers that prove the key. A member that knows of that decision is
 * closed even while it lacks the key.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class PeerKey {
  /** Key that this process has. */
  public record Held(Secret secret, boolean required) {}

  private record Demand(PeerAddress member, long nanos) {}

  /** Time for which a demand counts. Members call each other far more often. */
  private static final Duration DEMAND_MAX = Duration.ofSeconds(10);

  private final long cluster;
  private final AtomicReference<@Nullable Held> held = new AtomicReference<>();
  // Never returns to false.
  private volatile boolean closed;
  // Fingerprint of the key that the cluster requires; null while this process knows of none.
  private volatile @Nullable ByteString wanted;
  // The last time that a member has required a key which this one lacks.
  private volatile @Nullable Demand demand;
  // Set once, when the member starts.
  private volatile Runnable changed = () -> {};

  /** Creates the knowledge of a process that has no key of a cluster. */
  public PeerKey(long cluster) {
    this.cluster = cluster;
  }

  /** Returns the key; empty if this process has none. */
  public Optional<Held> held() {
    return Optional.ofNullable(held.get());
  }

  /** Returns the fingerprint of the key; no bytes if this process has none. */
  public ByteString fingerprint() {
    return held().map(key -> key.secret().fingerprint()).orElse(ByteString.EMPTY);
  }

  /** Returns true if this process has the required key. */
  public boolean isRequired() {
    return held().filter(Held::required).isPresent();
  }

  /** Returns true if every peer must prove the key. */
  public boolean isClosed() {
    return closed;
  }

  /** Takes a key, unless this process has the required one, or knows that another is required. */
  public void adopt(Held offered) {
    if (offered.required() && wanted != null && !offered.secret().fingerprint().equals(wanted)) {
      return;
    }
    update(now -> now != null && now.required() ? now : offered);
  }

  /** Closes this member, because the cluster requires the key with a fingerprint. */
  public void require(ByteString fingerprint) {
    wanted = fingerprint;
    closed = true;
    update(
        now ->
            now != null && !now.required() && now.secret().fingerprint().equals(fingerprint)
                ? new Held(now.secret(), true)
                : now);
  }

  private void update(UnaryOperator<@Nullable Held> change) {
    Optional<Held> before = held();
    Optional<Held> after = Optional.ofNullable(held.updateAndGet(change));
    if (after.filter(Held::required).isPresent()) {
      closed = true;
    }
    if (!after.equals(before)) {
      changed.run();
    }
  }

  /** Returns a member of this cluster that refuses this one because it lacks the required key. */
  public Optional<PeerAddress> demander() {
    return Optional.ofNullable(demand)
        .filter(last -> !isRequired() && System.nanoTime() - last.nanos() < DEMAND_MAX.toNanos())
        .map(Demand::member);
  }

  void demandedBy(PeerAddress member) {
    boolean first = demander().isEmpty();
    demand = new Demand(member, System.nanoTime());
    if (first) {
      changed.run();
    }
  }

  /** Sets the action for a new key and for a first demander. It must not block. */
  public void onChange(Runnable action) {
    changed = action;
  }

  /**
   * Returns the proof of one end of a connection. It is valid only between these two members, and
   * only in this direction.
   */
  ByteString proof(Secret secret, boolean ofCaller, Greeting caller, Greeting callee, Nonces both) {
    ByteBuffer ids = ByteBuffer.allocate(3 * Long.BYTES);
    ids.putLong(cluster).putLong(caller.member()).putLong(callee.member()).flip();
    return secret.sign(
        ofCaller ? "caller" : "callee", ByteString.copyFrom(ids), both.caller(), both.callee());
  }

  /** Random bytes that each end has chosen for one proof. */
  record Nonces(ByteString caller, ByteString callee) {}
}
