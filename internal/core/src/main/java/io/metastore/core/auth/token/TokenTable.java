package io.metastore.core.auth.token;

import io.metastore.core.auth.TokenChange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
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
 *
 * <p>A full table forgets the least recently used tokens of the users that have the most. So no
 * login is refused, and a user loses no token while another one keeps more than that user.
 */
public final class TokenTable {
  private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Heap for each token that is kept. A token takes about 210 bytes. */
  private static final int HEAP_BYTES_PER_TOKEN = 8 << 10;

  private final LongSupplier nanoTime;
  private final LongSupplier lagNanos;
  private final Map<String, Token> tokens = new ConcurrentHashMap<>();
  // Digests of the newest tokens that have ended without being in the table, such as signed ones.
  private final Set<String> ended = ConcurrentHashMap.newKeySet();
  // The same, the oldest first. The apply thread owns it.
  private final Queue<String> endedInOrder = new ArrayDeque<>();
  private final AtomicLong nextSweep;
  private final long ttlNanos;
  private final long tokensMax;

  private record Token(String user, AtomicLong usedAt) {}

  /**
   * Creates an empty table.
   *
   * @param ttl time for which a token remains valid after its last use
   * @param heapBytes size of the heap, which limits the number of tokens
   * @param nanoTime a monotonic clock
   * @param lagNanos returns how long ago an entry that is applied now may have been committed
   */
  public TokenTable(Duration ttl, long heapBytes, LongSupplier nanoTime, LongSupplier lagNanos) {
    this.tokensMax = heapBytes / HEAP_BYTES_PER_TOKEN;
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
        case TokenChange.Ended(String digest) -> end(digest);
        case TokenChange.Dropped dropped ->
            tokens.values().removeIf(token -> token.user().equals(dropped.user()));
        case TokenChange.AllDropped() -> tokens.clear();
      }
    }
  }

  private void end(String digest) {
    if (tokens.remove(digest) == null && ended.add(digest)) {
      endedInOrder.add(digest);
      if (endedInOrder.size() > tokensMax) {
        ended.remove(endedInOrder.remove());
      }
    }
  }

  /** Returns true if a token that this table has never had is among those that ended last. */
  public boolean hasEnded(String token) {
    return !ended.isEmpty() && ended.contains(TokenChange.Issued.digestOf(token));
  }

  private void issue(TokenChange.Issued issued) {
    long now = nanoTime.getAsLong();
    long due = nextSweep.get();
    if (now - due >= 0 && nextSweep.compareAndSet(due, now + SWEEP_NANOS)) {
      tokens.values().removeIf(token -> isOver(token, now));
    }
    long lag = lagNanos.getAsLong();
    if (lag <= ttlNanos) {
      if (tokens.size() >= tokensMax) {
        makeRoom(now);
      }
      // The tokens of a user share its name, which may be long.
      tokens.put(issued.digest(), new Token(issued.user().intern(), new AtomicLong(now - lag)));
    }
  }

  /** Frees an eighth of the table, so that few logins pay for the sorts. */
  private void makeRoom(long now) {
    record Idle(String digest, String user, long nanos) {}
    record Ranked(String digest, int rankOfUser) {}

    List<Idle> idle = new ArrayList<>(tokens.size());
    tokens.forEach(
        (digest, token) -> idle.add(new Idle(digest, token.user(), now - token.usedAt().get())));
    idle.sort(Comparator.comparingLong(Idle::nanos));
    Map<String, Integer> counts = new HashMap<>();
    List<Ranked> ranked = new ArrayList<>(idle.size());
    for (Idle token : idle) {
      ranked.add(new Ranked(token.digest(), counts.merge(token.user(), 1, Integer::sum)));
    }
    ranked.sort(Comparator.comparingInt(Ranked::rankOfUser));
    ranked.stream().skip(tokensMax * 7 / 8).forEach(token -> tokens.remove(token.digest()));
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
