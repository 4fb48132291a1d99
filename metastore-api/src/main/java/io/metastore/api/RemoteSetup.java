package io.metastore.api;

import io.metastore.api.host.CanIgnoreReturnValue;
import io.metastore.api.host.CheckReturnValue;
import io.metastore.api.provider.Providers;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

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

  RemoteSetup(ConnectOptions options) {
    this.options = options;
  }

  /** Sets the time that a call may take. The default is 7 seconds. */
  public RemoteSetup withRequestTimeout(Duration timeout) {
    return new RemoteSetup(options.withRequestTimeout(timeout));
  }

  /**
   * Lets the endpoints follow the cluster's members. The client then reads the list of members
   * every two seconds. It adds the client URLs that they advertise, and drops those of removed
   * members. {@link Metastore#endpoints()} returns the present endpoints.
   *
   * <p>An advertised URL is used only if it has the scheme of the given endpoints, and once it has
   * answered with the id of their cluster. A given endpoint that no member advertises, such as a
   * load balancer, stays in use while no member can be reached.
   *
   * <p>If the given endpoints lead to replicas, the client follows only the replicas. If they lead
   * to voters, it follows no replica. If they lead to both kinds, it follows all members.
   */
  public RemoteSetup followingMembers() {
    return new RemoteSetup(options.followingMembers());
  }

  /**
   * Sets the key and the CAs for endpoints with {@code https}. By default the client has no
   * certificate, and trusts the JDK's CAs.
   */
  public RemoteSetup withTls(TlsSource source) {
    return new RemoteSetup(options.withTls(Objects.requireNonNull(source, "tls")));
  }

  /** Sets the user to log in as, whenever authentication is on. */
  public RemoteSetup asUser(String name, String password) {
    return new RemoteSetup(options.asUser(name, password));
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
    return new RemoteSetup(options.withCredentials(Objects.requireNonNull(supplier, "supplier")));
  }

  /**
   * Returns the client. It has sent nothing yet, so the first call notices an unreachable server.
   *
   * @throws io.metastore.api.error.RefusedException if {@code metastore-client} is missing
   */
  @CanIgnoreReturnValue
  public Metastore connect() {
    return Providers.<ConnectOptions, Metastore>remote(provider -> provider.connect(options));
  }

  /**
   * Returns the values, for MetaStore's own modules.
   *
   * @hidden
   */
  @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
  public ConnectOptions options() {
    return options;
  }
}
