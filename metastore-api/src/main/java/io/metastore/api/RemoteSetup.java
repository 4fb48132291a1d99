package io.metastore.api;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All options of a connection to servers. The record {@link ConnectOptions} keeps its components,
 * so that patterns of programs keep compiling. Further options are methods of this class.
 * Immutable.
 */
public final class RemoteSetup {
  private final ConnectOptions options;
  private final @Nullable Supplier<ConnectOptions.User> credentials;

  private RemoteSetup(ConnectOptions options, @Nullable Supplier<ConnectOptions.User> credentials) {
    this.options = options;
    this.credentials = credentials;
  }

  /** Returns a setup with these options, and the defaults of all others. */
  public static RemoteSetup of(ConnectOptions options) {
    return new RemoteSetup(Objects.requireNonNull(options, "options"), null);
  }

  /** Returns the options with which this setup has begun. */
  public ConnectOptions options() {
    return options;
  }

  /**
   * Returns this setup with a supplier of the user, so that the client follows a changed password.
   * The client asks the supplier before each login: before its first call, when a server refuses
   * its token, and in the middle of a signed token's life. Some calls of {@link Administration} ask
   * too.
   *
   * <p>The supplier must be thread-safe. It may block, but must not call this client. If it throws
   * or returns null, the calls that need the login throw an {@link
   * io.metastore.api.error.UnavailableException}. Watches wait until a login succeeds.
   *
   * @throws IllegalArgumentException if the options have a user
   */
  public RemoteSetup withCredentials(Supplier<ConnectOptions.User> supplier) {
    if (options.user().isPresent()) {
      throw new IllegalArgumentException("withCredentials cannot be combined with asUser");
    }
    return new RemoteSetup(options, Objects.requireNonNull(supplier, "supplier"));
  }

  /** Returns the supplier of {@link #withCredentials}; empty by default. */
  public Optional<Supplier<ConnectOptions.User>> credentials() {
    return Optional.ofNullable(credentials);
  }

  /** Connects, with the results and errors of {@link Metastore#connect(ConnectOptions)}. */
  public Metastore connect() {
    return Providers.connect(this);
  }
}
