package io.metastore.tools.context;

import io.metastore.api.ConnectOptions;
import io.metastore.api.TlsSource;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Endpoints and credentials of a cluster, as they were typed. Immutable.
 *
 * @param settings values by the names of their flags, without the dashes
 */
public record ClusterAccess(Map<String, String> settings) {
  /** Settings that name a file. */
  public static final List<String> FILES = List.of("password-file", "cacert", "cert", "key");

  /** Names of all settings. */
  public static final List<String> SETTINGS =
      List.of(
          "endpoints",
          "user",
          "password",
          "password-file",
          "cacert",
          "cert",
          "key",
          "command-timeout");

  private static final String LOCAL = "127.0.0.1:2379";
  private static final ClusterAccess NONE = new ClusterAccess(Map.of());

  /** Copies the settings, and splits a user of the form {@code name:password}. */
  public ClusterAccess {
    Map<String, String> all = new HashMap<>(settings);
    String user = all.getOrDefault("user", "");
    int colon = user.indexOf(':');
    // As in etcdctl, a name may have a colon if the password is given separately.
    if (colon >= 0 && !all.containsKey("password") && !all.containsKey("password-file")) {
      all.put("user", user.substring(0, colon));
      all.put("password", user.substring(colon + 1));
    }
    settings = Map.copyOf(all);
  }

  /**
   * Returns these flags, completed from a context or from etcdctl's variables. Sources that name
   * different clusters are never mixed, so that credentials reach only their own cluster.
   *
   * @param context the context that a flag names
   */
  public ClusterAccess complete(@Nullable String context, StandardStreams streams)
      throws IOException {
    String named = context != null ? context : streams.variable("METASTORE_CONTEXT").orElse(null);
    if (context != null || (named != null && !settings.containsKey("endpoints"))) {
      ClusterAccess saved = ContextFile.read(streams).named(Objects.requireNonNull(named));
      if (takesCredentialsFrom(saved) && !saved.covers(over(saved))) {
        throw CommandFailure.usage(
            "the credentials of the context %s are only for %s. For other --endpoints, leave out --context"
                .formatted(named, String.join(",", saved.urls(saved.scheme()))));
      }
      return over(saved, streams);
    }
    Map<String, String> variables = new HashMap<>();
    for (String name : SETTINGS) {
      streams
          .variable("ETCDCTL_" + name.toUpperCase(Locale.ROOT).replace('-', '_'))
          .ifPresent(value -> variables.put(name, value));
    }
    ClusterAccess given = over(new ClusterAccess(variables), streams);
    if (given.settings.containsKey("endpoints")) {
      return given;
    }
    ContextFile file = ContextFile.read(streams);
    return given.over(file.current().map(file::named).orElse(NONE), streams);
  }

  /**
   * Returns these flags, completed only from a context that a flag names. This is for commands that
   * must not reach a cluster because of a forgotten {@code context use} or variable.
   */
  public ClusterAccess completeNamed(@Nullable String context, StandardStreams streams)
      throws IOException {
    return context == null ? over(NONE, streams) : complete(context, streams);
  }

  private ClusterAccess over(ClusterAccess defaults, StandardStreams streams) {
    ClusterAccess merged = over(defaults);
    Optional<String> password = streams.variable("ETCDCTL_PASSWORD");
    return password.isPresent() && merged.get("user").isPresent() && !merged.hasAnyPassword()
        ? new ClusterAccess(Map.of("password", password.get())).over(merged)
        : merged;
  }

  private boolean takesCredentialsFrom(ClusterAccess saved) {
    return (!hasAnyPassword() && over(saved).hasAnyPassword())
        || (get("key").isEmpty() && saved.get("key").isPresent());
  }

  /** Returns true if these settings name each endpoint of a target. */
  private boolean covers(ClusterAccess target) {
    return normal(urls(target.scheme())).containsAll(normal(target.urls(target.scheme())));
  }

  private static List<String> normal(List<String> urls) {
    return urls.stream().map(url -> url.toLowerCase(Locale.ROOT).replaceFirst("/$", "")).toList();
  }

  private String scheme() {
    return get("cacert").isPresent() || get("cert").isPresent() ? "https://" : "http://";
  }

  private List<String> urls(String defaultScheme) {
    return endpoints().stream()
        .map(url -> url.contains("://") ? url : defaultScheme + url)
        .toList();
  }

  /** Returns the endpoints as they were typed, or the default. */
  public List<String> endpoints() {
    return Stream.of(get("endpoints").orElse(LOCAL).split(",", -1)).map(String::strip).toList();
  }

  /** Returns true if the only endpoint is the default. */
  boolean isLocal() {
    return normal(urls("http://")).equals(List.of("http://" + LOCAL));
  }

  /** Returns these settings with defaults. A password belongs to the user beside it. */
  public ClusterAccess over(ClusterAccess defaults) {
    Map<String, String> all = new HashMap<>(defaults.settings);
    boolean otherUser =
        get("user").isPresent()
            && defaults.get("user").isPresent()
            && !get("user").equals(defaults.get("user"));
    if (otherUser || hasAnyPassword()) {
      all.remove("password");
      all.remove("password-file");
    }
    all.putAll(settings);
    return new ClusterAccess(all);
  }

  /** Returns a setting. */
  public Optional<String> get(String name) {
    return Optional.ofNullable(settings.get(name));
  }

  /** Returns the time limit of each request, if it is set. */
  public Optional<Duration> timeout() {
    return get("command-timeout").map(text -> DurationText.parse("--command-timeout", text));
  }

  /** Returns true if the password itself is one of the settings. */
  public boolean hasPassword() {
    return settings.containsKey("password");
  }

  private boolean hasAnyPassword() {
    return hasPassword() || settings.containsKey("password-file");
  }

  /** Returns the options of a connection. Asks for the user's password if there is none. */
  public ConnectOptions connection(StandardStreams streams) {
    return connection("--endpoints", "--", streams);
  }

  /**
   * Returns the options of a connection whose flags have other names in messages.
   *
   * @param endpointsFlag the flag for the endpoints
   * @param prefix the beginning of the other flags
   */
  public ConnectOptions connection(String endpointsFlag, String prefix, StandardStreams streams) {
    ConnectOptions options = anonymousConnection(endpointsFlag, prefix);
    return user(streams).map(user -> options.asUser(user.name(), user.password())).orElse(options);
  }

  /** Returns the user to log in as. Asks for the user's password if there is none. */
  public Optional<ConnectOptions.User> user(StandardStreams streams) {
    return get("user").map(name -> new ConnectOptions.User(name, password(name, streams)));
  }

  /** Returns the options of a connection without a user. */
  public ConnectOptions anonymousConnection() {
    return anonymousConnection("--endpoints", "--");
  }

  private ConnectOptions anonymousConnection(String endpointsFlag, String prefix) {
    Optional<Path> authorities = get("cacert").map(Path::of);
    Optional<Path> certificate = get("cert").map(Path::of);
    Optional<Path> key = get("key").map(Path::of);
    if (certificate.isPresent() != key.isPresent()) {
      throw CommandFailure.usage(prefix + "cert and " + prefix + "key must be given together");
    }
    String endpoints = get("endpoints").orElse(LOCAL);
    try {
      ConnectOptions options = ConnectOptions.to(urls(scheme()).toArray(String[]::new));
      if (certificate.isPresent() && key.isPresent()) {
        options = options.withTls(new TlsSource.Pem(certificate.get(), key.get(), "", authorities));
      } else if (authorities.isPresent()) {
        options = options.withTls(TlsSource.trustingPem(authorities.get()));
      }
      return timeout().map(options::withRequestTimeout).orElse(options);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(endpointsFlag + "=" + endpoints + ": " + e.getMessage());
    }
  }

  private String password(String user, StandardStreams streams) {
    Optional<String> file = get("password-file");
    if (file.isPresent() && !hasPassword()) {
      try (InputStream in = Files.newInputStream(Path.of(file.get()))) {
        return StandardStreams.firstLine(in);
      } catch (IOException e) {
        throw CommandFailure.usage("--password-file=" + file.get() + ": is missing or unreadable");
      }
    }
    return get("password")
        .or(() -> streams.askPassword("Password of " + user))
        .orElseThrow(
            () ->
                CommandFailure.usage(
                    "the user "
                        + user
                        + " needs a password: use --password-file, ETCDCTL_PASSWORD or a context"));
  }

  @Override
  public String toString() {
    return "ClusterAccess" + settings.keySet();
  }
}
