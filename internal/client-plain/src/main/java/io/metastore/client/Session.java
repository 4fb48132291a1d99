package io.metastore.client;

import com.google.common.collect.Comparators;
import io.grpc.Status;
import io.metastore.api.ConnectOptions.User;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.protocol.Call;
import io.metastore.protocol.logging.LogLine;
import io.metastore.protocol.text.PasswordFlaws;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owner of a user's token, which calls, watches and probes share. Thread-safe; never blocks.
 *
 * <p>It logs in before the first request, when a server refuses the token, and in the middle of a
 * signed token's life. Only a login that has succeeded replaces the token. So a request waits for a
 * login only if there is no token yet, or if a server has refused that very request. While
 * authentication is off, requests have no token, as in etcd's client.
 */
final class Session {
  /** Token while authentication is off. It is not sent. */
  static final String NO_TOKEN = "";

  /** A login checks a password, which may take longer than a short request timeout. */
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(5);

  /** Time between the logins of waiting watches. Servers lock out a client that fails often. */
  private static final Duration WATCH_PAUSE = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  private final ClusterConnection connection;
  private final Duration timeout;
  private final LoopTimer renewal;
  private volatile UserSource source;
  // Both belong to the event loop: why and when the last login has failed, with a supplied user.
  private @Nullable MetastoreException setback;
  private long setbackNanos;

  private final Object lock = new Object();
  // The fields below are written with the lock. The token is null until the first login.
  private volatile @Nullable String token;
  private volatile @Nullable CompletableFuture<String> login;
  private volatile boolean passwordRefused;

  Session(ClusterConnection connection, UserSource source, Duration requestTimeout) {
    this.connection = connection;
    this.timeout = Comparators.max(requestTimeout, TIMEOUT_MIN);
    this.source = source;
    renewal = new LoopTimer(connection);
  }

  /** Returns true if a request with a token was refused, and may succeed after a login. */
  static boolean needsLogin(String token, Status refusal) {
    return switch (StatusErrors.code(refusal)) {
      case INVALID_AUTH_TOKEN, AUTH_OLD_REVISION -> true;
      // Authentication was turned on. Until then, the server has ignored any token.
      case USER_EMPTY -> true;
      // The same, if a client's certificate names the user.
      case PERMISSION_DENIED -> token.equals(NO_TOKEN);
      default -> false;
    };
  }

  /** Returns the user. Unlike the other methods, this one may block. */
  User user() {
    return source.user();
  }

  /** Returns the source of the user, which has a password that this client has changed. */
  UserSource source() {
    return source;
  }

  /** Takes a changed password for further logins, if it is this user's. */
  void passwordChanged(String name, String password) {
    if (source.fixed() && name.equals(user().name())) {
      source = UserSource.of(new User(name, password));
    }
  }

  /** Makes the next request log in first, because this client has turned authentication on. */
  void authenticationEnabled() {
    synchronized (lock) {
      if (NO_TOKEN.equals(token)) {
        token = null;
      }
    }
  }

  /** Returns the token without requesting one; {@link #NO_TOKEN} if there is none. */
  String knownToken() {
    String known = token;
    return known == null ? NO_TOKEN : known;
  }

  /** Returns true if a server has refused the user since the last login that succeeded. */
  boolean isPasswordRefused() {
    return passwordRefused;
  }

  /** Returns the token, unless a server would probably refuse it. */
  Optional<String> promisingToken() {
    return login == null && !passwordRefused ? Optional.ofNullable(token) : Optional.empty();
  }

  /** Returns the token for a request; fails if the first login fails. */
  CompletableFuture<String> token() {
    String known = token;
    return known == null ? tokenAfter(null) : CompletableFuture.completedFuture(known);
  }

  /**
   * Returns the successor of a token. It logs in, unless a login is under way or has replaced that
   * token already.
   *
   * @param old null for any token
   */
  CompletableFuture<String> tokenAfter(@Nullable String old) {
    CompletableFuture<String> next = new CompletableFuture<>();
    synchronized (lock) {
      CompletableFuture<String> running = login;
      String known = token;
      if (running != null) {
        return running;
      }
      if (known != null && !known.equals(old)) {
        return CompletableFuture.completedFuture(known);
      }
      login = next;
    }
    // On the event loop, so that the callbacks of the login run there.
    if (!connection.execute(() -> logIn(next))) {
      next.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    }
    return next;
  }

  /**
   * Like {@link #tokenAfter}, for a login that no call has asked for. It does not repeat a wrong
   * password, because servers lock out a client that does so.
   */
  void renew(@Nullable String old) {
    if (!passwordRefused) {
      // After a failure the old token stays, and the next call that is refused logs in.
      var _ = tokenAfter(old);
    }
  }

  /**
   * Returns the token for a watch, on the event loop. A supplier may learn a new password late. So
   * with a supplier, no failure is a refusal, which would end the watch.
   *
   * @param refused the token that a server has refused; null for none
   */
  CompletableFuture<String> tokenForWatch(@Nullable String refused) {
    String known = token;
    if (known != null && refused == null) {
      return CompletableFuture.completedFuture(known);
    }
    if (setback != null && System.nanoTime() - setbackNanos < WATCH_PAUSE.toNanos()) {
      return CompletableFuture.failedFuture(setback);
    }
    CompletableFuture<String> next = new CompletableFuture<>();
    var _ =
        tokenAfter(refused)
            .whenComplete(
                (issued, failure) -> {
                  if (failure == null) {
                    next.complete(issued);
                  } else {
                    next.completeExceptionally(setback == null ? failure : setback);
                  }
                });
    return next;
  }

  private void logIn(CompletableFuture<String> next) {
    var _ =
        source
            .fetch(connection, timeout)
            .whenComplete(
                (user, failure) -> {
                  if (failure == null) {
                    logIn(user, next);
                  } else {
                    failLogin(next, failure, false);
                  }
                });
  }

  private void logIn(User own, CompletableFuture<String> next) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(own.name()).setPassword(own.password()).build();
    var _ =
        RetryingCall.send(connection, Call.AUTHENTICATE, request, timeout, Integer.MAX_VALUE)
            .whenComplete(
                (answer, failure) -> {
                  ErrorCode code =
                      failure instanceof RefusedException refused
                          ? refused.code()
                          : ErrorCode.OTHER;
                  if (failure == null || code == ErrorCode.AUTH_NOT_ENABLED) {
                    String issued = failure == null ? answer.getToken() : NO_TOKEN;
                    if (passwordRefused) {
                      connection.failover().loggedIn();
                    }
                    endLogin(issued, false);
                    setback = null;
                    renewal.cancel();
                    TokenLife.half(issued, Instant.now())
                        .ifPresent(wait -> renewal.set(wait, () -> renew(issued)));
                    next.complete(issued);
                  } else if (code == ErrorCode.AUTH_FAILED) {
                    String reason = code.text() + PasswordFlaws.hint(own.password());
                    failLogin(next, MetastoreException.of(code, reason), true);
                  } else {
                    failLogin(next, failure, code == ErrorCode.NO_PASSWORD_USER);
                  }
                });
  }

  private void failLogin(CompletableFuture<String> next, Throwable failure, boolean wrongUser) {
    if (!source.fixed() && !connection.isClosed()) {
      if (setback == null) {
        LogLine.warn(LOG)
            .addKeyValue("because", failure.getMessage())
            .log("login has failed; the next login asks the supplier of credentials again");
      }
      setback = new UnavailableException(ErrorCode.OTHER, String.valueOf(failure.getMessage()));
      setbackNanos = System.nanoTime();
    }
    endLogin(token, passwordRefused || wrongUser);
    next.completeExceptionally(failure);
  }

  private void endLogin(@Nullable String newest, boolean refused) {
    synchronized (lock) {
      token = newest;
      passwordRefused = refused;
      login = null;
    }
  }
}
