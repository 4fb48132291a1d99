package io.metastore.vertx;

import io.metastore.api.AutoCluster;
import io.metastore.api.ConnectOptions;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.OpenOptions;
import io.metastore.api.OpenOptions.Member;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The properties {@code vertx.metastore.*}, and the store that they describe. A wrong setting is an
 * {@link IllegalArgumentException} that names it. Immutable.
 */
final class ClusterSettings {
  static final Duration TTL = Duration.ofSeconds(10);
  static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);

  private static final String PREFIX = "vertx.metastore.";
  private static final String RESOURCE = "vertx-metastore.properties";
  private static final List<String> REMOTE = List.of("endpoints", "username", "password");
  private static final List<String> MEMBER =
      List.of("name", "members", "join", "peer-url", "token");
  private static final String AUTO = "auto-cluster.";
  private static final List<String> AUTOMATIC =
      Stream.of(
              "enabled",
              "token",
              "addresses",
              "founders",
              "voters",
              "replace-after-seconds",
              "peer-url",
              "listen-address",
              "recovery-code",
              "join-only",
              "zone",
              "node")
          .map(AUTO::concat)
          .toList();
  private static final List<String> EMBEDDED = List.of("directory", "storage");
  private static final List<String> TLS = List.of("tls.certificate", "tls.key", "tls.authorities");
  private static final List<String> COMMON =
      List.of("config", "namespace", "ttl-seconds", "join-timeout-seconds");

  /** Nobody else compacts an embedded store, and the cluster manager needs no history. */
  private static final Duration HISTORY = Duration.ofMinutes(10);

  private final Map<String, String> values = new HashMap<>();

  /** Takes the settings from some properties. Later ones win, and an empty value unsets. */
  ClusterSettings(Properties... sources) {
    List<String> known =
        Stream.of(REMOTE, EMBEDDED, AUTOMATIC, MEMBER, TLS, COMMON).flatMap(List::stream).toList();
    for (Properties source : sources) {
      for (String property : source.stringPropertyNames()) {
        if (property.startsWith(PREFIX)) {
          String name = property.substring(PREFIX.length());
          if (!known.contains(name)) {
            throw wrong(name, "is unknown. The settings are " + String.join(", ", known));
          }
          values.put(name, source.getProperty(property, ""));
        }
      }
    }
    boolean namesAddresses = values.containsKey(AUTO + "addresses");
    values.values().removeIf(String::isEmpty);
    if (!bool(AUTO + "enabled", true)) {
      AUTOMATIC.forEach(values::remove);
      if (!hasAny(REMOTE) && !hasAny(MEMBER)) {
        // A store that runs alone has no port.
        TLS.forEach(values::remove);
      }
    } else if (!namesAddresses && !hasAny(REMOTE) && !hasAny(MEMBER)) {
      Stream.of(sources).forEach(source -> source.forEach(ClusterSettings::refuseStrayAddresses));
      System.getenv().forEach(ClusterSettings::refuseStrayAddresses);
    }
  }

  /** Refuses addresses with a wrong prefix, with which each instance would run alone. */
  private static void refuseStrayAddresses(Object name, Object value) {
    String letters = name.toString().toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
    if (letters.matches(".*(metastoreautocluster|autoclusteraddresses)")
        && value.toString().matches("(?s).*:\\d.*")) {
      throw wrong(
          AUTO + "addresses",
          "is not set, but %s is. Correct the name, or set %senabled=false"
              .formatted(name, PREFIX + AUTO));
    }
  }

  /** Reads the file or the resource with the settings, and then the system properties. */
  static ClusterSettings read() {
    String file = System.getProperty(PREFIX + "config", "");
    Properties stored = new Properties();
    try (InputStream in =
        file.isEmpty()
            ? ValueCodec.loader().getResourceAsStream(RESOURCE)
            : Files.newInputStream(Path.of(file))) {
      if (in != null) {
        stored.load(new InputStreamReader(in, StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the settings " + PREFIX + "* cannot be read: " + e, e);
    }
    return new ClusterSettings(stored, System.getProperties());
  }

  Duration ttl() {
    return seconds("ttl-seconds", TTL);
  }

  Duration joinTimeout() {
    return seconds("join-timeout-seconds", JOIN_TIMEOUT);
  }

  /** Returns the host at which the other members reach an embedded member. */
  Optional<String> peerHost(Metastore store) {
    if (hasAny(AUTOMATIC)) {
      long own = store.status().member().id();
      return store.admin().members().stream()
          .filter(member -> member.id() == own)
          .findFirst()
          .map(member -> member.peerUrls().getFirst().getHost());
    }
    return hasAny(MEMBER) ? Optional.ofNullable(member().peerUrl().getHost()) : Optional.empty();
  }

  /** Opens or connects the store, which the caller must close. */
  Metastore open() {
    if (!values.containsKey("endpoints") && !values.containsKey("directory")) {
      throw wrong(
          "endpoints", "or " + PREFIX + "directory must be set, for example in " + RESOURCE);
    }
    Metastore store =
        values.containsKey("endpoints") ? Metastore.connect(remote()) : embedded().open();
    String namespace = values.get("namespace");
    return namespace == null ? store : store.namespace(namespace);
  }

  private ConnectOptions remote() {
    refuseBeside("endpoints", EMBEDDED);
    refuseBeside("endpoints", MEMBER);
    refuseBeside("endpoints", AUTOMATIC);
    ConnectOptions options =
        ConnectOptions.to(urls("endpoints").map(URI::toString).toArray(String[]::new));
    if (values.containsKey("tls.authorities")) {
      options = options.trusting(path("tls.authorities"));
    }
    if (hasAny(List.of("tls.certificate", "tls.key"))) {
      options = options.identifiedBy(path("tls.certificate"), path("tls.key"));
    }
    return hasAny(List.of("username", "password"))
        ? options.asUser(required("username"), required("password"))
        : options;
  }

  private EmbeddedSetup embedded() {
    refuseBeside("directory", REMOTE);
    OpenOptions options =
        OpenOptions.at(path("directory"))
            .withStorage(values.getOrDefault("storage", "rocksdb"))
            .keepingHistory(HISTORY);
    if (hasAny(AUTOMATIC)) {
      refuseBeside(AUTO + "*", MEMBER);
      return EmbeddedSetup.of(options.asMember(secured(Member.alone()))).inCluster(automatic());
    }
    return EmbeddedSetup.of(hasAny(MEMBER) || hasAny(TLS) ? options.asMember(member()) : options);
  }

  AutoCluster automatic() {
    String token = required(AUTO + "token");
    if (token.isBlank()) {
      throw wrong(AUTO + "token", "is blank");
    }
    AutoCluster made =
        parsed("addresses", text -> AutoCluster.of(token, List.of(text.split(",", -1))));
    made = with(made, "founders", (old, text) -> old.withFounders(Integer.parseInt(text)));
    made = with(made, "voters", (old, text) -> old.withVoters(Integer.parseInt(text)));
    made = with(made, "recovery-code", AutoCluster::withRecoveryCode);
    made = with(made, "peer-url", (old, text) -> old.withPeerUrl(URI.create(text)));
    made = with(made, "listen-address", (old, text) -> old.withPeerListen(address(text)));
    made = with(made, "zone", AutoCluster::withZone);
    made = with(made, "node", AutoCluster::withNode);
    return made.withStartTimeout(joinTimeout())
        .withJoinOnly(bool(AUTO + "join-only", false))
        .withReplaceAfter(seconds(AUTO + "replace-after-seconds", made.replaceAfter()));
  }

  private AutoCluster with(
      AutoCluster made, String name, BiFunction<AutoCluster, String, AutoCluster> set) {
    return values.containsKey(AUTO + name) ? parsed(name, text -> set.apply(made, text)) : made;
  }

  private AutoCluster parsed(String name, Function<String, AutoCluster> parser) {
    String text = required(AUTO + name).strip();
    try {
      return parser.apply(text);
    } catch (NumberFormatException e) {
      throw wrong(AUTO + name, "must be a whole number: " + text);
    } catch (IllegalArgumentException e) {
      throw wrong(AUTO + name, "is wrong: " + e.getMessage());
    }
  }

  private static InetSocketAddress address(String text) {
    if (!text.matches("[^/]+:\\d{1,5}")) {
      throw new IllegalArgumentException(text + " is not of the form host:port");
    }
    int colon = text.lastIndexOf(':');
    return new InetSocketAddress(
        text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }

  private Member member() {
    String name = required("name");
    String token = values.getOrDefault("token", "metastore");
    Member member;
    if (hasAny(List.of("join", "peer-url"))) {
      refuseBeside(values.containsKey("join") ? "join" : "peer-url", List.of("members"));
      URI own = url("peer-url", required("peer-url"));
      member = Member.joining(name, own, token, urls("join").toArray(URI[]::new));
    } else {
      member = Member.of(name, founders(name), token);
    }
    return secured(member);
  }

  private Member secured(Member member) {
    return hasAny(TLS)
        ? member.withTls(
            new OpenOptions.Tls(path("tls.certificate"), path("tls.key"), path("tls.authorities")))
        : member;
  }

  private Map<String, URI> founders(String own) {
    Map<String, URI> founders = new HashMap<>();
    for (String founder : required("members").split(",", -1)) {
      String[] parts = founder.split("=", 2);
      if (parts.length < 2 || founders.put(parts[0].strip(), url("members", parts[1])) != null) {
        throw wrong("members", "must have each member once, as name=URL: " + founder);
      }
    }
    if (!founders.containsKey(own)) {
      throw wrong("name", "is not in " + PREFIX + "members: " + own);
    }
    return founders;
  }

  private Stream<URI> urls(String name) {
    return Arrays.stream(required(name).split(",", -1)).map(text -> url(name, text));
  }

  private static URI url(String name, String text) {
    if (!text.strip().matches("https?://([\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}/?")) {
      throw wrong(name, "needs URLs such as http://host:2379: " + text);
    }
    return URI.create(text.strip());
  }

  private boolean bool(String name, boolean otherwise) {
    String text = values.getOrDefault(name, String.valueOf(otherwise)).strip();
    if (!text.matches("(?i)true|false")) {
      throw wrong(name, "must be true or false: " + text);
    }
    return Boolean.parseBoolean(text);
  }

  private Duration seconds(String name, Duration otherwise) {
    String text = values.get(name);
    if (text != null && !text.strip().matches("[1-9]\\d{0,8}")) {
      throw wrong(name, "must be a positive number of seconds: " + text);
    }
    return text == null ? otherwise : Duration.ofSeconds(Long.parseLong(text.strip()));
  }

  private Path path(String name) {
    return Path.of(required(name));
  }

  private String required(String name) {
    String value = values.get(name);
    if (value == null) {
      throw wrong(name, "is not set, but the other settings need it");
    }
    return value;
  }

  private boolean hasAny(List<String> names) {
    return names.stream().anyMatch(values::containsKey);
  }

  private void refuseBeside(String name, List<String> others) {
    for (String other : others) {
      if (values.containsKey(other)) {
        throw wrong(other, "cannot be set together with " + PREFIX + name);
      }
    }
  }

  private static IllegalArgumentException wrong(String name, String problem) {
    return new IllegalArgumentException(PREFIX + name + " " + problem);
  }
}
