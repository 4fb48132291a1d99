package io.metastore.app.grpc;

import io.grpc.Attributes;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.account.Account;
import io.metastore.app.account.Accounts;
import io.metastore.app.account.CallMeter;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.auth.CertificateUser;
import io.metastore.app.auth.Logins;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import io.metastore.core.auth.Tokens;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Identification of callers by the token in the metadata of a call or by the client's certificate,
 * and the store with the permissions of each caller. While authentication is disabled, this costs a
 * few volatile reads per call, and tokens are ignored.
 *
 * <p>A request is identified and authorised only after {@link Currency#await}: a store that is not
 * current may show that authentication is disabled, or a permission that was revoked.
 *
 * <p>Thread-safe.
 */
record Callers(
    AuthStore auth,
    Credentials credentials,
    MetadataStore store,
    Accounts accounts,
    Currency currency,
    boolean authenticating,
    AuditLog audit) {
  /**
   * What a call may send to name its user.
   *
   * @param passwords checks {@link BasicCredentials}; null if the methods do not take them
   */
  record Credentials(Tokens tokens, @Nullable Logins passwords) {}

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final String BEARER = "Bearer ";

  private static final CompletableFuture<Identity> ANONYMOUS =
      CompletableFuture.completedFuture(Identity.ANONYMOUS);

  Callers(EtcdServices.Stores stores, Accounts accounts) {
    this(
        stores.logins().auth(),
        new Credentials(stores.logins().tokens(), null),
        stores.store(),
        accounts,
        stores.currency(),
        true,
        stores.audit());
  }

  /** Returns callers that are never authenticated: expired and invalid tokens are ignored. */
  Callers unauthenticated() {
    return new Callers(auth, credentials, store, accounts, currency, false, audit);
  }

  /** Returns callers that do not wait for a current store, for a method that reveals none of it. */
  Callers admittedAtOnce() {
    Currency brief = currency::awaitForStatus;
    return new Callers(auth, credentials, store, accounts, brief, authenticating, audit);
  }

  /** Returns callers that may send their password in place of a token. */
  Callers withPasswords(Logins logins) {
    return new Callers(
        auth,
        new Credentials(credentials.tokens(), logins),
        store,
        accounts,
        currency,
        authenticating,
        audit);
  }

  /**
   * Waits until a request may be authorised.
   *
   * @param deadline that of the client; null for none
   */
  CompletableFuture<Void> admit(ServedCall<?, ?> call, @Nullable Deadline deadline) {
    CompletableFuture<Void> current =
        currency.await(shortIfLagging(call, timeLeft(call, deadline)));
    if (current.isDone()) {
      return current;
    }
    // Only a current store shows whether a member without a vote is a learner or a new voter.
    CompletableFuture<Void> admitted =
        current.thenRun(
            () -> {
              if (call.isRefusedByLearner()) {
                throw MetastoreException.of(ErrorCode.NOT_SUPPORTED_FOR_LEARNER);
              }
            });
    var _ = admitted.whenComplete((done, failure) -> current.cancel(false));
    return admitted;
  }

  /**
   * Identifies the client that sent a request, and starts the work. Every failure is in the future.
   *
   * @param admission result of {@link #admit}
   */
  <Q, R> CompletableFuture<R> start(
      ServedCall<?, ?> call,
      CompletableFuture<Void> admission,
      UnaryMethod.Action<Q, R> action,
      Q request) {
    if (admission.state() != Future.State.SUCCESS) {
      return admission.thenCompose(admitted -> start(call, admission, action, request));
    }
    try {
      Duration left = timeLeft(call, call.deadline);
      boolean range = call.name.equals(KVGrpc.getRangeMethod().getFullMethodName());
      Duration timeout = range ? shortIfLagging(call, left) : left;
      CompletableFuture<Identity> known =
          identify(call.call.getAttributes(), call.headers, call.meter);
      return known.state() == Future.State.SUCCESS
          ? action.start(known.resultNow(), request, timeout)
          : known.thenCompose(caller -> action.start(caller, request, timeout));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Duration shortIfLagging(ServedCall<?, ?> call, Duration time) {
    return currency.lags()
            && ClientRetries.repeats(call.name)
            && time.compareTo(ClientRetries.WAIT_MAX) > 0
        ? ClientRetries.WAIT_MAX
        : time;
  }

  /** Returns the time for the response to a request, which the client may have limited. */
  private static Duration timeLeft(ServedCall<?, ?> call, @Nullable Deadline deadline) {
    Duration requestTimeout = call.methods.requestTimeout();
    if (deadline == null) {
      return requestTimeout;
    }
    long left = Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS));
    return left < requestTimeout.toNanos() ? Duration.ofNanos(left) : requestTimeout;
  }

  boolean isUser(String name) {
    return auth.state().user(name).isPresent();
  }

  /** Returns true if calls must be authenticated. */
  boolean authenticationRequired() {
    return authenticating && auth.state().enabled();
  }

  /**
   * Identifies the caller by the token of the call or, without one, by the certificate of its
   * client. The future fails if the token is invalid. While authentication is disabled, the caller
   * is anonymous.
   *
   * @param connection attributes of the call's connection; empty for a call without one
   */
  CompletableFuture<Identity> identify(Attributes connection, Metadata headers, CallMeter meter) {
    if (!authenticationRequired()) {
      return ANONYMOUS;
    }
    String token = token(headers);
    if (token == null) {
      return certified(connection);
    }
    CompletableFuture<Identity> known =
        credentials.passwords() != null && BasicCredentials.areIn(token)
            ? BasicCredentials.identify(token, credentials.passwords(), meter)
            : userOf(token);
    return known.thenApply(
        caller -> {
          meter.identified(caller.user());
          return caller;
        });
  }

  /**
   * Identifies the caller of a stream, which may outlast the enabling of authentication. So a
   * certificate counts even while it is disabled. A token counts until its password is replaced.
   */
  CompletableFuture<Identity> identifyForStream(
      Attributes connection, Metadata headers, CallMeter meter) {
    if (!authenticationRequired() || token(headers) == null) {
      return certified(connection);
    }
    AuthState before = auth.state();
    return identify(connection, headers, meter)
        .thenCompose(
            caller -> {
              Identity bound = caller.boundToPassword(auth.state());
              // If the password has changed meanwhile, the token may be of either one.
              return bound.equals(caller.boundToPassword(before))
                  ? CompletableFuture.completedFuture(bound)
                  : identifyForStream(connection, headers, meter);
            });
  }

  /**
   * Returns the account of a call that has just begun. It has the user of a token that this member
   * can verify at once, because the call takes memory before it is authorised.
   */
  Account account(Attributes connection, Metadata headers) {
    String token = token(headers);
    Account account = Account.of(connection, headers, token);
    if (token == null || !authenticationRequired() || BasicCredentials.areIn(token)) {
      return account;
    }
    CompletableFuture<Identity> known = userOf(token);
    return known.state() == Future.State.SUCCESS
        ? account.withUser(known.resultNow().user())
        : account;
  }

  private CompletableFuture<Identity> userOf(String token) {
    return credentials.tokens().identify(withoutScheme(token));
  }

  private static String withoutScheme(String token) {
    return token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
  }

  /** Ends the token that has identified the caller, if a token has. */
  CompletableFuture<Void> signOut(Identity caller, Metadata headers, Duration timeout) {
    String token = token(headers);
    return token == null || caller.user().isEmpty()
        ? CompletableFuture.completedFuture(null)
        : credentials.tokens().endToken(withoutScheme(token), timeout);
  }

  /** Returns the name that a call has sent with a password; null if it has sent none. */
  @Nullable String claimedUser(Metadata headers) {
    String token = credentials.passwords() == null ? null : token(headers);
    return token != null && BasicCredentials.areIn(token)
        ? BasicCredentials.claimedUser(token)
        : null;
  }

  private static @Nullable String token(Metadata headers) {
    String token = headers.get(TOKEN);
    return token == null ? headers.get(AUTHORIZATION) : token;
  }

  private static CompletableFuture<Identity> certified(Attributes connection) {
    String user = connection.get(CertificateUser.KEY);
    return user == null ? ANONYMOUS : CompletableFuture.completedFuture(Identity.of(user));
  }

  /** Returns the permissions of a caller. */
  Permissions permissions(Identity caller) {
    return Permissions.of(auth.state(), caller);
  }

  /** Returns an action that checks the caller's permissions first. */
  <Q, R> UnaryMethod.Action<Q, R> requiring(
      Consumer<Permissions> check, UnaryMethod.Action<Q, R> action) {
    return (caller, request, timeout) -> {
      check.accept(permissions(caller));
      return action.start(caller, request, timeout);
    };
  }

  /**
   * Returns an action that checks the caller's permissions first, against everything that was
   * committed when the request arrived. It needs a majority.
   */
  <Q, R> UnaryMethod.Action<Q, R> requiringLinearizably(
      Consumer<Permissions> check, UnaryMethod.Action<Q, R> action) {
    return requiring(
        check,
        (caller, request, timeout) ->
            auth.currentState()
                .thenCompose(
                    state -> {
                      check.accept(Permissions.of(state, caller));
                      return action.start(caller, request, timeout);
                    }));
  }
}
