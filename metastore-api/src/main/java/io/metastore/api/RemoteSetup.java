package io.metastore.api;

import io.metastore.api.host.CanIgnoreReturnValue;
import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builder of a connection to servers. It begins with {@link Metastore#remote}.
 *
 * <p>Immutable: each method returns a changed copy. Different options can be set in any order, and
 * a second value of an option replaces the first. A value that is out of range, or contradicts
 * another, is an {@link IllegalArgumentException}.
 */
@CheckReturnValue
public final class RemoteSetup {
  private final ConnectOptions options;
  private final @Nullable Supplier<ConnectOptions.User> credentials;

  private RemoteSetup(ConnectOptions options, @Nullable Supplier<ConnectOptions.User> credentials) {
    if (options.user().isPresent() && credentials != null) {
      throw new IllegalArgumentException("withCredentials cannot be combined with asUser");
    }
    this.options = options;
    this.credentials = credentials;
  }

  /** Returns a setup with these options, and the defaults of all others. */
  public static RemoteSetup of(ConnectOptions options) {
    return new RemoteSetup(Objects.requireNonNull(options, "options"), null);
  }

  /** Returns those options that the record has. */
  public ConnectOptions options() {
    return options;
  }

  /** Sets the time that a call may take. The default is 7 seconds. */
  public RemoteSetup withRequestTimeout(Duration timeout) {
    return new RemoteSetup(options.withRequestTimeout(timeout), credentials);
  }

  /**
   * Lets the endpoints {@linkplain ConnectOptions#followingMembers follow} the cluster's members.
   */
  public RemoteSetup followingMembers() {
    return new RemoteSetup(options.followingMembers(), credentials);
  }

  /**
   * Sets the key and the CAs for endpoints with {@code https}. By default the client has no
   * certificate, and trusts the JDK's CAs.
   */
  public RemoteSetup withTls(TlsSource source) {
    Objects.requireNonNull(source, "tls");
    ConnectOptions.Tls tls =
        source instanceof TlsSource.Pem pem && pem.hasKey() && pem.password().isEmpty()
            ? new ConnectOptions.Tls(
                pem.authorities(),
                Optional.of(new ConnectOptions.Identity(pem.certificate(), pem.key())))
            : new ConnectOptions.Tls(Optional.empty(), Optional.empty(), Optional.of(source));
    return new RemoteSetup(options.with(tls), credentials);
  }

  /** Sets the user to log in as, whenever authentication is on. */
  public RemoteSetup asUser(String name, String password) {
    return new RemoteSetup(options.asUser(name, password), credentials);
  }

  /**
   * Sets a supplier of the user, so that the client follows a changed password. The client asks the
   * supplier before each login: before its first call, when a server refuses its token, and in the
   * middle of a signed token's life. Some calls of {@link Administration} ask too.
   *
   * <p>The supplier must be thread-safe. It may block, but must not call this client. If it throws
   * or returns null, the calls that need the login throw an {@link
   * io.metastore.api.error.UnavailableException}. Watches wait until a login succeeds.
   *
   * @throws IllegalArgumentException if {@link #asUser} is used too
   */
  public RemoteSetup withCredentials(Supplier<ConnectOptions.User> supplier) {
    return new RemoteSetup(options, Objects.requireNonNull(supplier, "supplier"));
  }

  /** Returns the supplier of {@link #withCredentials}; empty by default. */
  public Optional<Supplier<ConnectOptions.User>> credentials() {
    return Optional.ofNullable(credentials);
  }

  /**
   * Returns the client. It has sent nothing yet, so the first call notices an unreachable server.
   *
   * @throws io.metastore.api.error.RefusedException if {@code metastore-client} is missing
   */
  @CanIgnoreReturnValue
  public Metastore connect() {
    return Providers.connect(this);
  }
}
