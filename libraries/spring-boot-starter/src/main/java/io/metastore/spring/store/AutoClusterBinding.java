package io.metastore.spring.store;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.OpenOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;

/** Translation of {@code metastore.auto-cluster.*} into the setup of a store. */
record AutoClusterBinding(AutoClusterProperties shared, AutoInstanceProperties own) {
  static final String GROUP = "metastore.auto-cluster";

  private static final AutoClusterBinding UNSET =
      new AutoClusterBinding(
          new AutoClusterProperties(null, List.of(), null, null, null, null),
          new AutoInstanceProperties(null, null, null, null, null));

  /**
   * Reads the settings; empty if there are none, or if they are turned off.
   *
   * @throws SetupException if they contradict the other properties
   */
  static Optional<AutoClusterBinding> of(
      ConfigurableEnvironment environment, MetastoreProperties others) {
    var read =
        new AutoClusterBinding(
            StrictBinding.bind(environment, AutoClusterProperties.class),
            StrictBinding.bind(environment, AutoInstanceProperties.class));
    if (read.equals(UNSET)) {
      return Optional.empty();
    }
    if (others.remote() != null) {
      throw EmbeddedSettings.both(GROUP + ".*", "metastore.remote.*");
    }
    MetastoreProperties.Embedded embedded = others.embedded();
    if (embedded != null && embedded.cluster() != null) {
      throw EmbeddedSettings.both(GROUP + ".*", "metastore.embedded.cluster.*");
    }
    if (embedded == null || embedded.directory() == null) {
      throw StoreOpener.missing("metastore.embedded.directory", GROUP + ".*");
    }
    return Optional.of(read);
  }

  static boolean isTurnedOff(ConfigurableEnvironment environment) {
    try {
      return !Binder.get(environment).bind(GROUP + ".enabled", Boolean.class).orElseGet(() -> true);
    } catch (BindException e) {
      throw StrictBinding.malformed(e);
    }
  }

  /**
   * Hides the cluster's properties, so that their placeholders and files need not exist. TLS stays
   * if another connection uses it.
   */
  static List<ConfigurationPropertySource> alone(Iterable<ConfigurationPropertySource> sources) {
    var group = ConfigurationPropertyName.of(GROUP);
    var tls = ConfigurationPropertyName.of("metastore.tls");
    Binder binder = new Binder(sources);
    boolean keepsTls =
        isSet(binder, "metastore.embedded.client-address")
            || isSet(binder, "metastore.embedded.cluster.name")
            || !isSet(binder, "metastore.embedded.directory");
    List<ConfigurationPropertySource> view = new ArrayList<>();
    for (ConfigurationPropertySource source : sources) {
      view.add(
          source.filter(
              name -> !group.isAncestorOf(name) && (keepsTls || !tls.isAncestorOf(name))));
    }
    return view;
  }

  private static boolean isSet(Binder binder, String name) {
    return !binder.bind(name, String.class).orElseGet(() -> "").isBlank();
  }

  EmbeddedSetup setup(OpenOptions options) {
    Duration election = Objects.requireNonNullElse(shared.electionTimeout(), Duration.ofSeconds(1));
    OpenOptions.Member member =
        EmbeddedSettings.electing(options.member(), GROUP + ".election-timeout", election);
    return EmbeddedSetup.of(options.asMember(member)).inCluster(cluster());
  }

  private AutoCluster cluster() {
    String token = shared.token();
    if (token == null || shared.addresses().isEmpty()) {
      throw StoreOpener.missing(GROUP + (token == null ? ".token" : ".addresses"), GROUP + ".*");
    }
    AutoCluster made = checked("addresses", shared.addresses(), all -> AutoCluster.of(token, all));
    made = with(made, "founders", shared.founders(), made::withFounders);
    made = with(made, "voters", shared.voters(), made::withVoters);
    made = with(made, "recovery-code", own.recoveryCode(), made::withRecoveryCode);
    made = withTime(made, "replace-after", shared.replaceAfter(), made::withReplaceAfter);
    made = withTime(made, "start-timeout", own.startTimeout(), made::withStartTimeout);
    if (own.peerUrl() != null) {
      var url = new PropertyValue(GROUP + ".peer-url", own.peerUrl());
      made = checked("peer-url", url.url(), made::withPeerUrl);
    }
    return own.listenAddress() == null
        ? made
        : made.withPeerListen(
            new PropertyValue(GROUP + ".listen-address", own.listenAddress()).address());
  }

  private static AutoCluster withTime(
      AutoCluster made, String name, @Nullable Duration time, Function<Duration, AutoCluster> set) {
    return time == null
        ? made
        : checked(
            name, PropertyValue.atLeast(GROUP + "." + name, time, Duration.ofSeconds(1)), set);
  }

  private static <T> AutoCluster with(
      AutoCluster made, String name, @Nullable T value, Function<T, AutoCluster> set) {
    return value == null ? made : checked(name, value, set);
  }

  private static <T> AutoCluster checked(String name, T value, Function<T, AutoCluster> set) {
    try {
      return set.apply(value);
    } catch (IllegalArgumentException e) {
      // The message begins with the name that the setting has in Java.
      String problem = String.valueOf(e.getMessage()).replaceFirst("^\\w+:? ", "");
      throw new SetupException(
          GROUP + "." + name + ": " + StrictBinding.shown(problem) + ".", "Correct the value.");
    }
  }
}
