package io.metastore.app.auth;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Suppliers;
import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.app.metrics.LoginMetrics;
import io.metastore.protocol.logging.LogLine;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits of failed logins: a login takes much processor time by design, and a client must not be
 * able to try many passwords.
 *
 * <p>Each user and each client address may fail a number of times per minute. After that, logins
 * are refused without a look at the password. Failures of others must not lock a user out, so there
 * are three exceptions:
 *
 * <ul>
 *   <li>A user's limit refuses only addresses at which this user has failed recently. So each
 *       further address gives a guesser one more try, up to ten times the limit.
 *   <li>A wrong password that is repeated is no guess, but a client with an old password. It fails
 *       without a new check, has a limit of its own, and counts for nothing else.
 *   <li>Once a user has logged in from an address, the pair of both has a limit of its own, and
 *       those of the user and the address do not apply to it.
 * </ul>
 *
 * <p>Only failures count, not logins that wait. Guesses that are sent at once gain nothing by that:
 * the limit is checked again before each password is, and before its result is told.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class LoginLimits {
  private static final Logger LOG = LoggerFactory.getLogger(LoginLimits.class);

  private static final Duration WINDOW = Duration.ofMinutes(1);
  private static final Duration PAIR_KNOWN = Duration.ofDays(1);
  private static final Duration FAILURE_KNOWN = Duration.ofMinutes(10);
  private static final int FIRST_TRIES_PER_FAILURE = 10;

  /** For each of the four tables. An entry takes up to 500 bytes. */
  private static final long ENTRIES_MAX = MemoryBudget.ofHeap().bytes() / (32 << 10);

  private static final int NAME_LENGTH_MAX = 64;

  /** Groups of an IPv6 address that name a network: one host may use all addresses in it. */
  private static final int NETWORK_GROUPS = 4;

  private final long failureNanos;
  private final LongSupplier nanoTime;
  private final LoginMetrics metrics;

  // With a random key, so that no client can choose passwords with the same digest.
  private final Supplier<HashFunction> digests = Suppliers.memoize(LoginLimits::keyedHash);

  // Makes one step of the last check of a login and its count.
  private final Object counting = new Object();
  // Each failure moves the time of its subjects ahead by the same share of the window.
  // A time that lies a whole window ahead is at the limit; one in the past means no failures.
  private final LoadingCache<Subject, AtomicLong> failures;
  // Pairs of a user and an address, and wrong passwords of a user, with a digest of the user's
  // hash of that time.
  private final Cache<Subject, HashCode> failedRecently;
  private final Cache<Subject, Boolean> knownPairs =
      CacheBuilder.newBuilder().maximumSize(ENTRIES_MAX).expireAfterAccess(PAIR_KNOWN).build();
  private final Cache<String, Boolean> warned =
      CacheBuilder.newBuilder().maximumSize(ENTRIES_MAX).expireAfterWrite(WINDOW).build();

  /**
   * Something whose failures are counted.
   *
   * @param kind keeps a user's name from passing for another kind of subject
   * @param name for the log
   * @param password digest of a password; 0 for the other kinds
   */
  private record Subject(Kind kind, String name, long password) {}

  private enum Kind {
    USER,
    FIRST_TRIES,
    ADDRESS,
    PAIR,
    PASSWORD
  }

  /**
   * Creates the limits.
   *
   * @param failuresMax failed logins per minute of one user or address; 0 for no limit
   * @param nanoTime a monotonic clock
   */
  public LoginLimits(int failuresMax, LongSupplier nanoTime, LoginMetrics metrics) {
    this.failureNanos = failuresMax == 0 ? 0 : WINDOW.toNanos() / failuresMax;
    this.nanoTime = nanoTime;
    this.metrics = metrics;
    this.failures =
        CacheBuilder.newBuilder()
            .maximumSize(ENTRIES_MAX)
            .expireAfterAccess(WINDOW.multipliedBy(2))
            .build(CacheLoader.from(() -> new AtomicLong(nanoTime.getAsLong())));
    Ticker clock =
        new Ticker() {
          @Override
          public long read() {
            return nanoTime.getAsLong();
          }
        };
    this.failedRecently =
        CacheBuilder.newBuilder()
            .maximumSize(ENTRIES_MAX)
            .expireAfterWrite(FAILURE_KNOWN)
            .ticker(clock)
            .build();
  }

  private static HashFunction keyedHash() {
    SecureRandom random = new SecureRandom();
    return Hashing.sipHash24(random.nextLong(), random.nextLong());
  }

  /** Login under way. */
  public final class Login {
    private final Subject user;
    private final Subject firstTries;
    private final Subject address;
    private final Subject pair;
    private final Subject password;

    private Login(String name, String given, InetAddress client) {
      user = new Subject(Kind.USER, "user " + shortened(name), 0);
      firstTries = new Subject(Kind.FIRST_TRIES, user.name() + " at new addresses", 0);
      address = new Subject(Kind.ADDRESS, "address " + network(client), 0);
      pair = new Subject(Kind.PAIR, user.name() + " at " + address.name(), 0);
      long digest = digests.get().hashUnencodedChars(given).asLong();
      password = new Subject(Kind.PASSWORD, "a wrong password of " + user.name(), digest);
    }

    /**
     * Runs a check of the name and password on this thread, and counts a failure.
     *
     * @param hash the user's stored hash, against which the check compares
     * @return the result of the check
     * @throws MetastoreException with {@code REQUEST_TOO_MANY_REQUESTS} after too many failures
     */
    public boolean verify(byte[] hash, BooleanSupplier check) {
      requireBelowLimit();
      // A client may have set a hash of any length.
      HashCode stored = digests.get().hashBytes(hash);
      boolean right = !isRepeated(stored) && check.getAsBoolean();
      synchronized (counting) {
        requireBelowLimit();
        if (right) {
          knownPairs.put(pair, true);
          // It may have been wrong before the user's password was changed to it.
          failures.invalidate(password);
        } else {
          countFailure(stored);
        }
        return right;
      }
    }

    private boolean isRepeated(HashCode hash) {
      return hash.equals(failedRecently.getIfPresent(password));
    }

    private void countFailure(HashCode hash) {
      metrics.failed();
      if (!isRepeated(hash)) {
        if (isKnown()) {
          count(pair);
        } else {
          (hasFailed(pair) ? List.of(user, address) : List.of(user, address, firstTries))
              .forEach(LoginLimits.this::count);
        }
        failedRecently.put(pair, hash);
      }
      count(password);
      failedRecently.put(password, hash);
    }

    private boolean isKnown() {
      return knownPairs.getIfPresent(pair) != null;
    }

    private void requireBelowLimit() {
      requireRoom(password);
      if (isKnown()) {
        requireRoom(pair);
        return;
      }
      requireRoom(address);
      requireRoom(hasFailed(pair) ? user : firstTries);
    }
  }

  /**
   * Begins a login.
   *
   * @param client address from which it comes
   * @throws MetastoreException with {@code REQUEST_TOO_MANY_REQUESTS} after too many failures
   */
  public Login begin(String user, String password, InetAddress client) {
    Login login = new Login(user, password, client);
    login.requireBelowLimit();
    return login;
  }

  private boolean hasFailed(Subject subject) {
    return failedRecently.getIfPresent(subject) != null;
  }

  /** First tries of addresses pass a full limit. They do not make it last longer. */
  private void count(Subject subject) {
    long now = nanoTime.getAsLong();
    failures
        .getUnchecked(subject)
        .updateAndGet(
            time -> now + Math.min(Math.max(time - now, 0) + nanosOf(subject), WINDOW.toNanos()));
  }

  private long nanosOf(Subject subject) {
    return subject.kind() == Kind.FIRST_TRIES
        ? failureNanos / FIRST_TRIES_PER_FAILURE
        : failureNanos;
  }

  private void requireRoom(Subject subject) {
    AtomicLong time = failures.getIfPresent(subject);
    if (time != null && time.get() - nanoTime.getAsLong() > WINDOW.toNanos() - nanosOf(subject)) {
      throw refusal(subject.name());
    }
  }

  /** A name may be as long as a request, and is kept and logged even if no user has it. */
  private static String shortened(String name) {
    return name.length() <= NAME_LENGTH_MAX
        ? name
        : name.substring(0, NAME_LENGTH_MAX) + "..." + Hashing.sha256().hashUnencodedChars(name);
  }

  private static String network(InetAddress client) {
    String address = client.getHostAddress();
    return client instanceof Inet6Address
        ? Arrays.stream(address.split(":")).limit(NETWORK_GROUPS).collect(joining(":")) + "::/64"
        : address;
  }

  private MetastoreException refusal(String key) {
    metrics.refused();
    if (warned.asMap().putIfAbsent(key, true) == null) {
      LogLine.warn(LOG)
          .addKeyValue("for", key)
          .log("too many failed logins, refusing further ones for up to a minute");
    }
    return MetastoreException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
  }
}
