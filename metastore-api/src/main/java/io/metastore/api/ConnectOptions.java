package io.metastore.api;

import io.metastore.api.host.Arguments;
import io.metastore.api.host.CheckReturnValue;
import io.metastore.api.net.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Values that a {@link RemoteSetup} has collected. Programs need only {@link User}. The rest is for
 * MetaStore's own modules, and any release may change it. Immutable.
 *
 * @param endpoints client URLs of the members of one cluster, at least one; either all {@code
 *     https} or all {@code http}
 * @param requestTimeout time that a call may take, positive
 * @param tls key and CAs for {@code https}; empty for no key, and the CAs that the JDK trusts
 * @param user the user to log in as, for clusters with authentication
 * @param credentials supplier of the user, in place of a fixed one
 * @param followsMembers true if the endpoints follow the cluster's members
 */
@CheckReturnValue
public record ConnectOptions(
    List<URI> endpoints,
    Duration requestTimeout,
    Optional<TlsSource> tls,
    Optional<User> user,
    Optional<Supplier<User>> credentials,
    boolean followsMembers) {
  /** Default time of a call, also for an embedded store. */
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

  private static final List<String> SCHEMES = List.of("http", "https");

  /**
   * Copies the list of endpoints.
   *
   * @throws IllegalArgumentException if an option cannot be used; the message names it and its
   *     value
   */
  public ConnectOptions {
    endpoints = List.copyOf(Objects.requireNonNull(endpoints, "endpoints"));

    requestTimeout = Arguments.limited(requestTimeout, "requestTimeout");
    if (user.isPresent() && credentials.isPresent()) {
      throw new IllegalArgumentException("withCredentials cannot be combined with asUser");
    }
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("at least one endpoint is needed");
    }
    for (URI endpoint : endpoints) {
      if (!SCHEMES.contains(endpoint.getScheme()) || HostPort.in(endpoint).isEmpty()) {
        throw new IllegalArgumentException(
            endpoint + " is not of the form http://host:port or https://host:port");
      }
      if (!endpoint.getScheme().equals(endpoints.getFirst().getScheme())) {
        throw new IllegalArgumentException("endpoints must be all https or all http: " + endpoints);
      }
    }
    if (!endpoints.getFirst().getScheme().equals("https") && tls.isPresent()) {
      throw new IllegalArgumentException(
          "tls is set, but the endpoints are not https: " + endpoints);
    }
  }

  /**
   * User of a cluster with authentication.
   *
   * @param name the user's name
   * @param password the user's password, which {@link #toString()} leaves out
   */
  public record User(String name, String password) {
    /** Checks that no component is null. */
    public User {
      Objects.requireNonNull(name, "name");
      Objects.requireNonNull(password, "password");
    }

    @Override
    public String toString() {
      return "User[" + name + "]";
    }
  }

  /**
   * Returns options for the members of a cluster, each given as {@code http://host:port} or {@code
   * https://host:port}.
   *
   * @throws IllegalArgumentException if an endpoint has another form, or if both forms are mixed
   */
  public static ConnectOptions to(String... endpoints) {
    return new ConnectOptions(
        Arrays.stream(endpoints).map(ConnectOptions::parse).toList(),
        REQUEST_TIMEOUT,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  /** Returns these options with another timeout for calls. */
  public ConnectOptions withRequestTimeout(Duration timeout) {
    return new ConnectOptions(endpoints, timeout, tls, user, credentials, followsMembers);
  }

  /** Returns these options with a key and CAs. */
  public ConnectOptions withTls(TlsSource source) {
    return new ConnectOptions(
        endpoints, requestTimeout, Optional.of(source), user, credentials, followsMembers);
  }

  /** Returns these options for a connection to one endpoint only. */
  public ConnectOptions only(URI endpoint) {
    return new ConnectOptions(List.of(endpoint), requestTimeout, tls, user, credentials, false);
  }

  ConnectOptions followingMembers() {
    return new ConnectOptions(endpoints, requestTimeout, tls, user, credentials, true);
  }

  ConnectOptions withCredentials(Supplier<User> supplier) {
    return new ConnectOptions(
        endpoints, requestTimeout, tls, user, Optional.of(supplier), followsMembers);
  }

  /** Returns these options with a user to log in as, whenever authentication is on. */
  public ConnectOptions asUser(String name, String password) {
    return new ConnectOptions(
        endpoints,
        requestTimeout,
        tls,
        Optional.of(new User(name, password)),
        credentials,
        followsMembers);
  }

  private static URI parse(String endpoint) {
    try {
      return new URI(endpoint);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          endpoint + " is not of the form http://host:port or https://host:port", e);
    }
  }
}
