package io.metastore.app.auth;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Tokens;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.message.User;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Logins: a right password is exchanged for a token. Thread-safe; nothing blocks.
 *
 * @param auth the users
 * @param tokens the kind of token that users get
 * @param passwords checks the passwords
 * @param limits limits of failed logins
 * @param required true if this member turns authentication on at each start
 */
public record Logins(
    AuthStore auth, Tokens tokens, Passwords passwords, LoginLimits limits, boolean required) {
  /** Maximum number of checks of one password, repeated when users or roles change meanwhile. */
  private static final int ATTEMPTS_MAX = 10;

  /**
   * Checks a password and issues a token.
   *
   * @param client address from which the request comes
   * @param requireWanted throws if a token would be of no use any more. It is called when it is the
   *     password's turn, and before the response
   * @throws MetastoreException if there were too many failed logins
   */
  public CompletableFuture<AuthenticateResponse> login(
      AuthenticateRequest request, InetAddress client, Runnable requireWanted, Duration timeout) {
    Predicate<byte[]> matches =
        begin(request.getName(), request.getPassword(), client, requireWanted);
    return login(request.getName(), matches, timeout, 1)
        .thenApply(
            response -> {
              requireWanted.run();
              return response;
            });
  }

  /**
   * Checks a password for one call, against the users that this member knows. Needs no leader. The
   * parameters and the limits are those of a login.
   */
  public CompletableFuture<Identity> verify(
      String name, String password, InetAddress client, Runnable requireWanted) {
    AuthState state = auth.state();
    // The error that etcd's login has for a user without a password would be HTTP's status 500.
    boolean hasNone = state.user(name).filter(one -> one.getOptions().getNoPassword()).isPresent();
    byte[] hash = hasNone ? new byte[0] : hashOf(state, name);
    return check(begin(name, password, client, requireWanted), hash)
        .thenApply(
            right -> {
              if (!right) {
                throw MetastoreException.of(ErrorCode.AUTH_FAILED);
              }
              return Identity.of(name);
            });
  }

  /** Admits an attempt, and returns the test of its password against a hash. */
  private Predicate<byte[]> begin(
      String name, String password, InetAddress client, Runnable requireWanted) {
    LoginLimits.Login login = limits.begin(name, password, client);
    return hash -> {
      requireWanted.run();
      return login.verify(hash, () -> passwords.matchesNow(password, hash));
    };
  }

  /** Checks a password, again if users or roles changed before the token was issued. */
  private CompletableFuture<AuthenticateResponse> login(
      String name, Predicate<byte[]> matches, Duration timeout, int attempt) {
    return auth.currentState()
        .thenCompose(
            state ->
                check(matches, hashOf(state, name))
                    .thenCompose(
                        right -> {
                          if (!right) {
                            throw MetastoreException.of(ErrorCode.AUTH_FAILED);
                          }
                          return tokens.issueToken(name, state.revision(), timeout);
                        }))
        .exceptionallyCompose(
            failure ->
                attempt < ATTEMPTS_MAX && codeOf(failure) == ErrorCode.AUTH_OLD_REVISION
                    ? login(name, matches, timeout, attempt + 1)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Boolean> check(Predicate<byte[]> matches, byte[] hash) {
    return passwords.run(() -> matches.test(hash));
  }

  private static ErrorCode codeOf(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof MetastoreException refused ? refused.code() : ErrorCode.OTHER;
  }

  private static byte[] hashOf(AuthState state, String name) {
    if (!state.enabled()) {
      throw MetastoreException.of(ErrorCode.AUTH_NOT_ENABLED);
    }
    // An unknown user has an empty hash, which matches no password.
    User user = state.user(name).orElse(User.getDefaultInstance());
    if (user.getOptions().getNoPassword()) {
      throw MetastoreException.of(ErrorCode.NO_PASSWORD_USER);
    }
    return user.getPassword().toByteArray();
  }
}
