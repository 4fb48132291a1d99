package io.metastore.core.auth.token;

import io.metastore.core.auth.TokenChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Tokens that this member accepts. Each expires when it has not been used for the time to live.
 *
 * <p>Thread-safe. The apply thread adds and removes tokens before the command's effects are
 * published. The table is not part of the replicated state: members forget a token at different
 * times, and all tokens at a restart, or if a snapshot skips a change of users or roles. A member
 * that applies a token's entry late, as in a replay of its log, counts the delay as time in which
 * the token was not used.
 */
public final class TokenTable {
  private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier nanoTime;
  private final LongSupplier lagNanos;
  private final Map<String, Token> tokens = new ConcurrentHashMap<>();
  private final AtomicLong nextSweep;
  private final long ttlNanos;

  private record Token(String user, AtomicLong usedAt) {}

  /**
   * Creates an empty table.
   *
   * @param ttl time for which a token remains valid after its last use
   * @param nanoTime a monotonic clock
   * @param lagNanos returns how long ago an entry that is applied now may have been committed
   */
  public TokenTable(Duration ttl, LongSupplier nanoTime, LongSupplier lagNanos) {
    this.lagNanos = lagNanos;
    this.ttlNanos = ttl.toNanos();
    this.nanoTime = nanoTime;
    nextSweep = new AtomicLong(nanoTime.getAsLong() + SWEEP_NANOS);
  }

  /** Applies the changes that commands made to the valid tokens. */
  public void applied(List<TokenChange> changes) {
    for (TokenChange change : changes) {
      switch (change) {
        case TokenChange.Issued issued -> issue(issued);
        case TokenChange.Dropped dropped ->
            tokens.values().removeIf(token -> token.user().equals(dropped.user()));
        case TokenChange.AllDropped() -> tokens.clear();
      }
    }
  }

  private void issue(TokenChange.Issued issued) {
    long now = nanoTime.getAsLong();
    long due = nextSweep.get();
    if (now - due >= 0 && nextSweep.compareAndSet(due, now + SWEEP_NANOS)) {
      tokens.values().removeIf(token -> isOver(token, now));
    }
    long lag = lagNanos.getAsLong();
    if (lag <= ttlNanos) {
      tokens.put(issued.digest(), new Token(issued.user(), new AtomicLong(now - lag)));
    }
  }

  /**
   * Returns the user of a token and restarts the token's time to live; empty if the token is not
   * valid.
   */
  public Optional<String> use(String token) {
    String digest = TokenChange.Issued.digestOf(token);
    Token known = tokens.get(digest);
    if (known == null) {
      return Optional.empty();
    }
    long now = nanoTime.getAsLong();
    if (isOver(known, now)) {
      tokens.remove(digest, known);
      return Optional.empty();
    }
    known.usedAt().set(now);
    return Optional.of(known.user());
  }

  private boolean isOver(Token token, long now) {
    return now - token.usedAt().get() > ttlNanos;
  }

  /** Returns the number of tokens. */
  public int size() {
    return tokens.size();
  }
}
