package io.metastore.client;

import io.metastore.api.ConnectOptions;
import io.metastore.api.ConnectOptions.User;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Callbacks;
import io.metastore.core.task.Failures;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Source of the name and the password for a login. Thread-safe.
 *
 * @param fixed false if the supplier is the program's, which may block and change its answer
 */
record UserSource(Supplier<User> supplier, boolean fixed) {
  static UserSource of(User user) {
    return new UserSource(() -> user, true);
  }

  /** Returns empty for a client without a user. */
  static Optional<UserSource> of(ConnectOptions options) {
    return options
        .credentials()
        .map(own -> new UserSource(own, false))
        .or(() -> options.user().map(UserSource::of));
  }

  /** Returns the user, and may block for that. */
  User user() {
    try {
      return Objects.requireNonNull(Callbacks.get(supplier), "the supplier has returned null");
    } catch (Exception | Error e) {
      // Checked exceptions too: suppliers in other languages throw them.
      throw Failures.withCause(
          new UnavailableException(ErrorCode.OTHER, "the supplier of credentials has failed: " + e),
          e);
    }
  }

  /** Gets the user for the event loop. The future completes there, while the connection is open. */
  CompletableFuture<User> fetch(ClusterConnection connection, Duration timeout) {
    if (fixed) {
      return CompletableFuture.completedFuture(user());
    }
    CompletableFuture<User> answer = new CompletableFuture<>();
    // A platform thread needs no carrier, for which the program's virtual threads compete.
    Thread asking =
        Thread.ofPlatform()
            .daemon()
            .name("metastore-credentials")
            .start(() -> ask(connection, answer));
    LoopTimer timer = new LoopTimer(connection);
    timer.set(
        timeout,
        () -> {
          answer.completeExceptionally(
              new UnavailableException(
                  ErrorCode.TIMEOUT, "the supplier of credentials has not answered in time"));
          asking.interrupt();
        });
    var _ = answer.whenComplete((user, failure) -> timer.cancel());
    return answer;
  }

  private void ask(ClusterConnection connection, CompletableFuture<User> answer) {
    Runnable report;
    try {
      User user = user();
      report = () -> answer.complete(user);
    } catch (MetastoreException e) {
      report = () -> answer.completeExceptionally(e);
    }
    if (!connection.execute(report)) {
      answer.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    }
  }
}
