package io.metastore.app.auth;

import static java.util.stream.Collectors.joining;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.metrics.LoginMetrics;
import io.metastore.core.logging.LogLine;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits of failed logins: a login takes much processor time by design, and a client must not be
 * able to try many passwords.
 *
 * <p>Each user and each client address may fail a number of times per minute. After that, logins
 * are refused without a look at the password. Wrong passwords from elsewhere must not lock a user
 * out: once a user has logged in from an address, the pair of both has a limit of its own, and the
 * other two do not count for it.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class LoginLimits {
  private static final Logger LOG = LoggerFactory.getLogger(LoginLimits.class);

  private static final Duration WINDOW = Duration.ofMinutes(1);
  private static final Duration PAIR_KNOWN = Duration.ofDays(1);
  private static final int ENTRIES_MAX = 100_000;

  /** Groups of an IPv6 address that name a network: one host may use all addresses in it. */
  private static final int NETWORK_GROUPS = 4;

  private final long failureNanos;
  private final LongSupplier nanoTime;
  private final LoginMetrics metrics;
  // Each failure moves the time of its user, address or pair ahead by the same share of the window.
  // A time that lies a whole window ahead is at the limit; one in the past means no failures.
  private final LoadingCache<String, AtomicLong> failures;
  private final Cache<String, Boolean> knownPairs =
      CacheBuilder.newBuilder().maximumSize(ENTRIES_MAX).expireAfterAccess(PAIR_KNOWN).build();
  private final Cache<String, Boolean> warned =
      CacheBuilder.newBuilder().maximumSize(ENTRIES_MAX).expireAfterWrite(WINDOW).build();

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
  }

  /** Login under way. It counts as failed until another end is reported. */
  public final class Login {
    private final String pair;
    private final List<String> counted;

    private Login(String pair, List<String> counted) {
      this.pair = pair;
      this.counted = counted;
    }

    /** Reports a right password. */
    public void succeeded() {
      knownPairs.put(pair, true);
      abandoned();
    }

    /** Reports a wrong name or password. */
    public void failed() {
      metrics.failed();
    }

    /** Reports an end that says nothing about the password. */
    public void abandoned() {
      counted.forEach(key -> failures.getUnchecked(key).addAndGet(-failureNanos));
    }
  }

  /**
   * Begins a login.
   *
   * @param client address from which it comes
   * @throws MetastoreException with {@code REQUEST_TOO_MANY_REQUESTS} after too many failures
   */
  public Login begin(String user, InetAddress client) {
    String address = "address " + network(client);
    String pair = "user " + user + " at " + address;
    List<String> counted =
        knownPairs.getIfPresent(pair) == null ? List.of("user " + user, address) : List.of(pair);
    long now = nanoTime.getAsLong();
    for (String key : counted) {
      if (failures.getUnchecked(key).get() - now > WINDOW.toNanos() - failureNanos) {
        throw refusal(key);
      }
    }
    for (String key : counted) {
      failures.getUnchecked(key).updateAndGet(time -> Math.max(time - now, 0) + now + failureNanos);
    }
    return new Login(pair, counted);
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
