package io.metastore.api;

import io.metastore.api.host.Arguments;
import io.metastore.api.host.CheckReturnValue;
import io.metastore.api.net.HostPort;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Options for a connection to servers: addresses, timeout, TLS and user. Immutable.
 *
 * @param endpoints client URLs of the members of one cluster, at least one; either all {@code
 *     https} or all {@code http}
 * @param requestTimeout time that a call may take, positive; 7 seconds by default
 * @param tls certificates for {@code https}
 * @param user the user to log in as, for clusters with authentication
 * @param followsMembers true if the endpoints follow the cluster; see {@link #followingMembers()}
 */
@CheckReturnValue
public record ConnectOptions(
    List<URI> endpoints,
    Duration requestTimeout,
    Tls tls,
    Optional<User> user,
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
    Objects.requireNonNull(tls, "tls");
    Objects.requireNonNull(user, "user");
    requestTimeout = Arguments.limited(requestTimeout, "requestTimeout");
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
    if (!endpoints.getFirst().getScheme().equals("https") && !tls.equals(Tls.DEFAULT)) {
      throw new IllegalArgumentException(
          "tls is set, but the endpoints are not https: " + endpoints);
    }
  }

  /** Creates options whose endpoints do not change. */
  public ConnectOptions(
      List<URI> endpoints, Duration requestTimeout, Tls tls, Optional<User> user) {
    this(endpoints, requestTimeout, tls, user, false);
  }

  /**
   * TLS settings. All files are PEM files. When they change, new connections use them.
   *
   * @param trusted certificates of the authorities that sign the servers' certificates; empty for
   *     the authorities that the JDK trusts
   * @param identity certificate of this client, for servers that ask for one
   * @param source key and authorities in another form, instead of the two other components
   */
  public record Tls(
      Optional<Path> trusted, Optional<Identity> identity, Optional<TlsSource> source) {
    private static final Tls DEFAULT = new Tls(Optional.empty(), Optional.empty());

    /** Checks that no component is null, and that a source comes without files. */
    public Tls {
      Objects.requireNonNull(trusted, "trusted");
      Objects.requireNonNull(identity, "identity");
      if (source.isPresent() && (trusted.isPresent() || identity.isPresent())) {
        throw new IllegalArgumentException(
            "withTls cannot be combined with trusting or identifiedBy");
      }
      if (source.orElse(null) instanceof TlsSource.Pem pem
          && !pem.hasKey()
          && pem.authorities().isPresent()) {
        trusted = pem.authorities();
        source = Optional.empty();
      }
    }

    /** Creates settings with files. */
    public Tls(Optional<Path> trusted, Optional<Identity> identity) {
      this(trusted, identity, Optional.empty());
    }

    /** Returns the default: the authorities that the JDK trusts, and no client certificate. */
    public static Tls ofJdk() {
      return DEFAULT;
    }
  }

  /**
   * Certificate of a client, with its private key.
   *
   * @param certificate file with the certificate and the chain of its authorities
   * @param key file with the private key, without a password
   */
  public record Identity(Path certificate, Path key) {
    /** Checks that no component is null. */
    public Identity {
      Objects.requireNonNull(certificate, "certificate");
      Objects.requireNonNull(key, "key");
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
        Arrays.stream(endpoints).map(URI::create).toList(),
        REQUEST_TIMEOUT,
        Tls.DEFAULT,
        Optional.empty());
  }

  /** Returns these options with another timeout for calls. */
  public ConnectOptions withRequestTimeout(Duration timeout) {
    return new ConnectOptions(endpoints, timeout, tls, user, followsMembers);
  }

  /**
   * Returns these options with endpoints that follow the cluster's members. The client then reads
   * the list of members every two seconds. It adds the client URLs that they advertise, and drops
   * those of removed members. {@link Metastore#endpoints()} returns the present endpoints.
   *
   * <p>An advertised URL is used only if it has the scheme of the given endpoints, and once it has
   * answered with the id of their cluster. A given endpoint that no member advertises, such as a
   * load balancer, stays in use while no member can be reached.
   *
   * <p>If the given endpoints lead to replicas, the client follows only the replicas. If they lead
   * to voters, it follows no replica. If they lead to both kinds, it follows all members.
   */
  public ConnectOptions followingMembers() {
    return new ConnectOptions(endpoints, requestTimeout, tls, user, true);
  }

  /** Returns these options with a file of trusted authorities for the servers' certificates. */
  public ConnectOptions trusting(Path certificates) {
    return with(new Tls(Optional.of(certificates), tls.identity(), tls.source()));
  }

  /** Returns these options with a client certificate and its private key. */
  public ConnectOptions identifiedBy(Path certificate, Path key) {
    return with(new Tls(tls.trusted(), Optional.of(new Identity(certificate, key)), tls.source()));
  }

  /**
   * Returns these options with a key store, an {@code SSLContext} or an encrypted key.
   *
   * @throws IllegalArgumentException if {@link #trusting} or {@link #identifiedBy} is used too
   */
  public ConnectOptions withTls(TlsSource source) {
    return with(new Tls(tls.trusted(), tls.identity(), Optional.of(source)));
  }

  ConnectOptions with(Tls other) {
    return new ConnectOptions(endpoints, requestTimeout, other, user, followsMembers);
  }

  /** Returns these options with a user to log in as, whenever authentication is on. */
  public ConnectOptions asUser(String name, String password) {
    return new ConnectOptions(
        endpoints, requestTimeout, tls, Optional.of(new User(name, password)), followsMembers);
  }
}
