package io.metastore.client;

import io.metastore.api.ConnectOptions.User;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.AuthenticateResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Authentication token of a user. It is requested once, and again when a server refuses it.
 * Thread-safe; never blocks.
 */
final class Session {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final CompletableFuture<String> NONE =
      CompletableFuture.failedFuture(new IllegalStateException("no token was requested"));

  private final ClusterConnection connection;
  private final User user;
  private final ReentrantLock lock = new ReentrantLock();
  private CompletableFuture<String> token = NONE; // guarded by lock

  Session(ClusterConnection connection, User user) {
    this.connection = connection;
    this.user = user;
  }

  /** Returns the token, which all callers share until it is forgotten; fails without one. */
  CompletableFuture<String> token() {
    CompletableFuture<String> requested;
    lock.lock();
    try {
      if (!token.isCompletedExceptionally()) {
        return token;
      }
      requested = new CompletableFuture<>();
      token = requested;
    } finally {
      lock.unlock();
    }
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user.name()).setPassword(user.password()).build();
    CompletableFuture<Void> unused =
        RetryingCall.send(connection, EtcdMethods.AUTHENTICATE, request, TIMEOUT, Integer.MAX_VALUE)
            .handle(
                (AuthenticateResponse answer, Throwable failure) -> {
                  if (failure == null) {
                    requested.complete(answer.getToken());
                  } else {
                    requested.completeExceptionally(failure);
                  }
                  return null;
                });
    return requested;
  }

  /** Drops a token that a server refused, unless a newer one has replaced it. */
  void forget(String refused) {
    lock.lock();
    try {
      if (token.state() == CompletableFuture.State.SUCCESS && token.resultNow().equals(refused)) {
        token = NONE;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Requests a new token, which replaces the current one. */
  CompletableFuture<String> freshToken() {
    lock.lock();
    try {
      if (token.isDone()) {
        token = NONE;
      }
    } finally {
      lock.unlock();
    }
    return token();
  }
}
