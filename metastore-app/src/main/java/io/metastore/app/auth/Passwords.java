package io.metastore.app.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.ThreadPool;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Hashing and checking of passwords with bcrypt, in etcd's format ({@code $2a$}). Each operation
 * takes tens of milliseconds of processor time by design. Therefore at most half of the processors
 * execute them, and the number of waiting operations is limited. Only the repeated check of a right
 * password is cheap.
 *
 * <p>Thread-safe. No public method blocks.
 */
public final class Passwords implements AutoCloseable {
  /** Limit of bcrypt, which would ignore further bytes. */
  static final int PASSWORD_BYTES_MAX = 72;

  /** Hash with enough rounds for the JVM to compile bcrypt. */
  private static final byte[] WARM_UP =
      "$2a$06$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy"
          .getBytes(StandardCharsets.US_ASCII);

  private static final int WAITING_MAX = 1000;

  private final int cost;
  private final ThreadPool threads;
  private final AcceptedPasswords accepted = new AcceptedPasswords(Passwords::matchesByBcrypt);

  /**
   * Creates the threads for the operations.
   *
   * @param cost cost of new hashes, 4 to 31; each step doubles the time
   */
  public Passwords(int cost) {
    this.cost = cost;
    int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    // Platform threads, because bcrypt takes the processor for long.
    threads = new ThreadPool("passwords", count, WAITING_MAX);
  }

  /**
   * Hashes a password.
   *
   * @return the hash in Base64, as in etcd's log; fails with {@code PASSWORD_TOO_LONG}
   */
  public CompletableFuture<String> hash(String password) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > PASSWORD_BYTES_MAX) {
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.PASSWORD_TOO_LONG));
    }
    return run(() -> Base64.getEncoder().encodeToString(hasher().hash(cost, bytes)));
  }

  private static BCrypt.Hasher hasher() {
    return BCrypt.with(
        BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));
  }

  /** Checks a password against a hash. The result is false if the hash is not a bcrypt hash. */
  public CompletableFuture<Boolean> matches(String password, byte[] hash) {
    return run(() -> matchesNow(password, hash));
  }

  /**
   * Like {@link #matches}, for work that {@link #run} executes. A remembered password must wait for
   * its turn too. Otherwise a client could tell a wrong guess by its delay, and cancel the login
   * before it counts as a failure.
   */
  boolean matchesNow(String password, byte[] hash) {
    return accepted.matches(password, hash);
  }

  private static boolean matchesByBcrypt(String password, byte[] hash) {
    return hash.length > 0
        && BCrypt.verifyer(
                BCrypt.Version.VERSION_2A,
                LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
            .verify(password.getBytes(StandardCharsets.UTF_8), hash)
            .verified;
  }

  /**
   * Makes the JVM compile bcrypt. Otherwise the first password would take five times the processor
   * time of later ones. On a busy machine that is longer than clients wait for a login (etcdctl: 2
   * s).
   *
   * @return completes when bcrypt is compiled
   */
  public CompletableFuture<?> prepare() {
    return matches("", WARM_UP);
  }

  /** Executes work with a password when it is its turn. */
  <T> CompletableFuture<T> run(Supplier<T> work) {
    return ThreadPool.supply(work, threads);
  }

  /** Refuses new operations. Waiting operations are still executed. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
