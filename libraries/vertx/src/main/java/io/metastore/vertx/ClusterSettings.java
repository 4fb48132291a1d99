package io.metastore.vertx;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.host.LastingLog;
import io.metastore.api.setting.StoreSetting;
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
import org.jspecify.annotations.Nullable;

/**
 * The properties {@code vertx.metastore.*}, and the store that they describe. A wrong setting is an
 * {@link IllegalArgumentException} that names it. Immutable.
 */
final class ClusterSettings {
  static final Duration TTL = Duration.ofSeconds(10);
  static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);

  private static final System.Logger LOG = LastingLog.of(ClusterSettings.class);
  private static final String PREFIX = "vertx.metastore.";
  private static final String RESOURCE = "vertx-metastore.properties";
  private static final List<String> REMOTE = List.of("endpoints", "username", "password");
  private static final List<String> MEMBER =
      List.of("name", "members", "join", "peer-url", "token");
  private static final String AUTO = "auto-cluster.";
  private static final List<String> AUTOMATIC =
      names(
          AUTO,
          StoreSetting.AUTO_CLUSTER,
          List.of("enabled", "token", "addresses", "peer-url", "listen-address"));
  private static final List<String> ARCHIVE =
      names("archive.", StoreSetting.ARCHIVE, List.of("target", "restore-lost-cluster"));
  private static final List<String> SNAPSHOTS =
      names("snapshots.", StoreSetting.SNAPSHOTS, List.of("target"));
  private static final String FINALIZE = "finalize-upgrades-after-seconds";
  private static final List<String> EMBEDDED =
      Stream.of(List.of("directory", "storage", "history-seconds", FINALIZE), ARCHIVE, SNAPSHOTS)
          .flatMap(List::stream)
          .toList();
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
    warnOfEmptyTargets();
    values.values().removeIf(String::isEmpty);
    if (!bool(AUTO + "enabled", true)) {
      AUTOMATIC.forEach(values::remove);
      values.remove("archive.restore-lost-cluster");
      if (!hasAny(REMOTE) && !hasAny(MEMBER)) {
        // A store that runs alone has no port.
        TLS.forEach(values::remove);
      }
    } else if (!namesAddresses && !hasAny(REMOTE) && !hasAny(MEMBER)) {
      Stream.of(sources).forEach(source -> source.forEach(ClusterSettings::refuseStrayAddresses));
      System.getenv().forEach(ClusterSettings::refuseStrayAddresses);
    }
  }

  private static <T> List<String> names(
      String group, List<StoreSetting<T>> shared, List<String> own) {
    return Stream.concat(own.stream(), shared.stream().map(ClusterSettings::name))
        .map(group::concat)
        .toList();
  }

  private static String name(StoreSetting<?> setting) {
    return setting.name() + (setting.isDuration() ? "-seconds" : "");
  }

  /** An empty value unsets, but it is also what a template leaves of a missing variable. */
  private void warnOfEmptyTargets() {
    for (String target : List.of("archive.target", "snapshots.target")) {
      if ("".equals(values.get(target))) {
        LOG.log(
            System.Logger.Level.WARNING, "{0} is empty, so these backups are off", PREFIX + target);
      }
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

  /**
   * Store of the settings.
   *
   * @param whole the store to close
   * @param store the same within the namespace of the settings
   * @param setup null for a store on servers
   */
  record Opened(Metastore whole, Metastore store, @Nullable EmbeddedSetup setup) {
    /** Returns the host at which the other members reach an embedded member. */
    Optional<String> peerHost() {
      if (setup == null) {
        return Optional.empty();
      }
      if (setup.options().cluster().isEmpty()) {
        return Optional.of(setup.options())
            .filter(member -> member.peerListen().getPort() != 0)
            .map(member -> member.peerUrl().getHost());
      }
      long own = store.status().member().id();
      return store.admin().members().stream()
          .filter(member -> member.id() == own)
          .findFirst()
          .map(member -> member.peerUrls().getFirst().getHost());
    }
  }

  /** Opens or connects the store with the program's adjustments. The caller must close it. */
  Opened open(
      Function<EmbeddedSetup, EmbeddedSetup> ofEmbedded,
      Function<RemoteSetup, RemoteSetup> ofRemote) {
    if (!values.containsKey("endpoints") && !values.containsKey("directory")) {
      throw wrong(
          "endpoints", "or " + PREFIX + "directory must be set, for example in " + RESOURCE);
    }
    EmbeddedSetup setup = values.containsKey("endpoints") ? null : ofEmbedded.apply(embedded());
    Metastore store = setup == null ? ofRemote.apply(remote()).connect() : setup.open();
    String namespace = values.get("namespace");
    return new Opened(store, namespace == null ? store : store.namespace(namespace), setup);
  }

  private RemoteSetup remote() {
    refuseBeside("endpoints", EMBEDDED);
    refuseBeside("endpoints", MEMBER);
    refuseBeside("endpoints", AUTOMATIC);
    RemoteSetup setup =
        Metastore.remote(urls("endpoints").map(URI::toString).toArray(String[]::new));
    if (hasAny(TLS)) {
      setup = setup.withTls(clientTls());
    }
    return hasAny(List.of("username", "password"))
        ? setup.asUser(required("username"), required("password"))
        : setup;
  }

  private TlsSource clientTls() {
    if (!values.containsKey("tls.authorities")) {
      return TlsSource.ofPem(path("tls.certificate"), path("tls.key"));
    }
    return hasAny(List.of("tls.certificate", "tls.key"))
        ? mutualTls()
        : TlsSource.trustingPem(path("tls.authorities"));
  }

  private TlsSource mutualTls() {
    return TlsSource.ofPem(path("tls.certificate"), path("tls.key"), path("tls.authorities"));
  }

  EmbeddedSetup embedded() {
    refuseBeside("directory", REMOTE);
    EmbeddedSetup setup =
        Metastore.embedded(path("directory"))
            .withStorage(values.getOrDefault("storage", "rocksdb"))
            .keepingHistory(seconds("history-seconds", HISTORY));
    if (hasAny(AUTOMATIC)) {
      refuseBeside(AUTO + "*", MEMBER);
      setup = setup.inCluster(automatic());
    } else if (hasAny(MEMBER) || hasAny(TLS)) {
      setup = member(setup);
    }
    if (hasAny(TLS)) {
      setup = setup.withTls(mutualTls());
    }
    if (hasAny(ARCHIVE)) {
      BackupPlan plan = plan("archive.", BackupPlan::archive, StoreSetting.ARCHIVE);
      boolean restores = bool("archive.restore-lost-cluster", false);
      setup = setup.backingUp(restores ? plan.restoringLostCluster() : plan);
    }
    if (hasAny(SNAPSHOTS)) {
      setup = setup.backingUp(plan("snapshots.", BackupPlan::snapshots, StoreSetting.SNAPSHOTS));
    }
    return values.containsKey(FINALIZE) ? setup.finalizingUpgradesAfter(seconds(FINALIZE)) : setup;
  }

  private BackupPlan plan(
      String group, Function<URI, BackupPlan> kind, List<StoreSetting<BackupPlan>> settings) {
    if (values.containsKey(group + "every-seconds")) {
      refuseBeside(group + "every-seconds", List.of(group + "daily-at"));
    }
    return withAll(kind.apply(parsed(group + "target", BackupPlan::parseTarget)), group, settings);
  }

  AutoCluster automatic() {
    String token = required(AUTO + "token");
    if (token.isBlank()) {
      throw wrong(AUTO + "token", "is blank");
    }
    AutoCluster made =
        parsed(AUTO + "addresses", text -> AutoCluster.of(token, List.of(text.split(",", -1))));
    made = with(made, AUTO + "peer-url", (old, text) -> old.withPeerUrl(URI.create(text)));
    made = with(made, AUTO + "listen-address", (old, text) -> old.withPeerListen(address(text)));
    return withAll(made.withStartTimeout(joinTimeout()), AUTO, StoreSetting.AUTO_CLUSTER);
  }

  private <T> T withAll(T plain, String group, List<StoreSetting<T>> settings) {
    T made = plain;
    for (StoreSetting<T> setting : settings) {
      Function<String, String> meant =
          text -> setting.isDuration() ? "PT" + Integer.parseInt(text) + "S" : text;
      made =
          with(
              made,
              group + name(setting),
              (old, text) -> setting.setter().apply(old, meant.apply(text)));
    }
    return made;
  }

  private <T> T with(T made, String name, BiFunction<T, String, T> set) {
    return values.containsKey(name) ? parsed(name, text -> set.apply(made, text)) : made;
  }

  private <T> T parsed(String name, Function<String, T> parser) {
    String text = required(name).strip();
    try {
      return parser.apply(text);
    } catch (NumberFormatException e) {
      throw wrong(name, "must be a whole number: " + text);
    } catch (IllegalArgumentException e) {
      throw wrong(name, "is wrong: " + e.getMessage());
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

  private EmbeddedSetup member(EmbeddedSetup setup) {
    String name = required("name");
    String token = values.getOrDefault("token", "metastore");
    if (hasAny(List.of("join", "peer-url"))) {
      refuseBeside(values.containsKey("join") ? "join" : "peer-url", List.of("members"));
      URI own = url("peer-url", required("peer-url"));
      return setup.asMember(name, own, token).joining(urls("join").toArray(URI[]::new));
    }
    return setup.asMember(name, founders(name), token);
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
    return values.containsKey(name) ? seconds(name) : otherwise;
  }

  private Duration seconds(String name) {
    String text = required(name);
    if (!text.strip().matches("[1-9]\\d{0,8}")) {
      throw wrong(name, "must be a positive number of seconds: " + text);
    }
    return Duration.ofSeconds(Long.parseLong(text.strip()));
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
