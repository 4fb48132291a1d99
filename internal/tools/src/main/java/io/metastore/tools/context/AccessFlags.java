package io.metastore.tools.context;

import io.metastore.api.ConnectOptions;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Flags of the connection, with the names of etcdctl, for all commands that connect. */
public final class AccessFlags {
  private final Map<String, String> settings = new HashMap<>();

  // The distinct values of --endpoints, in the order of the command line.
  private List<String> endpointFlags = List.of();

  @Option(
      names = "--context",
      order = 101,
      scope = ScopeType.INHERIT,
      paramLabel = "<context>",
      description = "Named context with endpoints and credentials.")
  private @Nullable String context;

  @Option(
      names = "--endpoints",
      order = 102,
      scope = ScopeType.INHERIT,
      paramLabel = "<urls>",
      description = "Client URLs, separated by commas. Default: 127.0.0.1:2379")
  void endpoints(@Nullable List<String> values) {
    if (values != null && !values.isEmpty()) {
      endpointFlags = values.reversed().stream().distinct().toList().reversed();
      set("endpoints", String.join(",", values));
    }
  }

  @Option(
      names = "--user",
      order = 103,
      scope = ScopeType.INHERIT,
      paramLabel = "<name>",
      description = "User to log in as. A terminal asks for the password.")
  void user(@Nullable String value) {
    set("user", value);
  }

  // Hidden, because other users of the machine can see a command line.
  @Option(names = "--password", hidden = true, scope = ScopeType.INHERIT, paramLabel = "<text>")
  void password(@Nullable String value) {
    set("password", value);
  }

  @Option(
      names = "--password-file",
      order = 104,
      scope = ScopeType.INHERIT,
      paramLabel = "<file>",
      description = "File whose first line is the user's password.")
  void passwordFile(@Nullable String value) {
    set("password-file", value);
  }

  @Option(
      names = "--cacert",
      order = 105,
      scope = ScopeType.INHERIT,
      paramLabel = "<file>",
      description = "CA of the members' certificates, as PEM.")
  void authorities(@Nullable String value) {
    set("cacert", value);
  }

  @Option(
      names = "--cert",
      order = 106,
      scope = ScopeType.INHERIT,
      paramLabel = "<file>",
      description = "Client certificate, as PEM.")
  void certificate(@Nullable String value) {
    set("cert", value);
  }

  @Option(
      names = "--key",
      order = 107,
      scope = ScopeType.INHERIT,
      paramLabel = "<file>",
      description = "Key of the certificate, as PEM.")
  void key(@Nullable String value) {
    set("key", value);
  }

  @Option(
      names = "--command-timeout",
      order = 108,
      scope = ScopeType.INHERIT,
      paramLabel = "<duration>",
      description = "Time limit of each request. Default: 7s")
  void timeout(@Nullable String value) {
    set("command-timeout", value);
  }

  /** Returns true if an argument is one of these flags, with or without its value. */
  public static boolean isFlag(String argument) {
    String name = argument.startsWith("--") ? argument.substring(2).split("=", 2)[0] : "";
    return name.equals("context") || ClusterAccess.SETTINGS.contains(name);
  }

  /** Creates the flags without values; picocli sets them. */
  public AccessFlags() {}

  /** Sets a flag by its name without the dashes. Returns false if it is none of these flags. */
  public boolean accept(String name, String value) {
    if (name.equals("context")) {
      context = value;
      return true;
    }
    return ClusterAccess.SETTINGS.contains(name) && settings.put(name, value) == null;
  }

  /** Sets a flag by its name without the dashes, unless the value is null. */
  public void set(String name, @Nullable String value) {
    if (value != null) {
      settings.put(name, value);
    }
  }

  /** Returns the flags alone, with absolute paths. */
  public ClusterAccess typed() {
    Map<String, String> all = new HashMap<>(settings);
    for (String name : ClusterAccess.FILES) {
      all.computeIfPresent(name, (same, file) -> Path.of(file).toAbsolutePath().toString());
    }
    return new ClusterAccess(all);
  }

  /** Returns the flags, completed from a context or from variables. */
  public ClusterAccess resolve(StandardStreams streams) throws IOException {
    return inOneCluster(typed().complete(context, streams), streams);
  }

  /**
   * Like {@link #resolve}. But if a flag names the cluster, the flags are completed only from a
   * context that {@code --context} names.
   */
  public ClusterAccess resolveUnlessNamed(StandardStreams streams) throws IOException {
    return namesCluster() ? inOneCluster(named(streams), streams) : resolve(streams);
  }

  /**
   * Returns the flags, completed only from a context that {@code --context} names. Keeps all
   * endpoints; see {@link #requireOneCluster}. Warns if {@link #resolve} would take another
   * cluster.
   */
  public ClusterAccess named(StandardStreams streams) throws IOException {
    ClusterAccess named = typed().completeNamed(context, streams);
    if (!namesCluster() && isAnotherClusterChosen(streams)) {
      streams
          .err()
          .println(
              "metastore: using "
                  + named.endpoints().getFirst()
                  + ", not the cluster of the current context or of ETCDCTL_ENDPOINTS; name that"
                  + " cluster with --context or --endpoints");
    }
    return named;
  }

  private boolean isAnotherClusterChosen(StandardStreams streams) {
    try {
      return !typed().complete(null, streams).isLocal();
    } catch (IOException | CommandFailure unusableContext) {
      return true;
    }
  }

  /** Refuses several {@code --endpoints} flags if they answer for different clusters. */
  public void requireOneCluster(ClusterAccess access, ConnectOptions.@Nullable User user) {
    if (endpointFlags.size() > 1) {
      RepeatedEndpoints.ask(endpointFlags, access, user).requireOneCluster();
    }
  }

  private ClusterAccess inOneCluster(ClusterAccess access, StandardStreams streams) {
    if (endpointFlags.size() < 2) {
      return access;
    }
    Optional<ConnectOptions.User> user = access.connection(streams).user();
    RepeatedEndpoints asked = RepeatedEndpoints.ask(endpointFlags, access, user.orElse(null));
    List<String> kept = asked.ofLastCluster();
    for (String flag : endpointFlags) {
      if (!kept.contains(flag) && !asked.repeatsLastMember(flag)) {
        streams
            .err()
            .println(
                SafeText.of(
                    "metastore: --endpoints=%s is ignored, because it may not be in the cluster of %s"
                        .formatted(flag, kept.getLast())));
      }
    }
    Map<String, String> chosen = new HashMap<>(Map.of("endpoints", String.join(",", kept)));
    // The terminal must not ask for the password again.
    user.ifPresent(login -> chosen.put("password", login.password()));
    return new ClusterAccess(chosen).over(access);
  }

  /** Returns true if {@code --context} or {@code --endpoints} is given. */
  public boolean namesCluster() {
    return namesContext() || settings.containsKey("endpoints");
  }

  /** Returns true if {@code --context} is given. */
  public boolean namesContext() {
    return context != null;
  }
}
