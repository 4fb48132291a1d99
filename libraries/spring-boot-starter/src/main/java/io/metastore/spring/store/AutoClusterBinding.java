package io.metastore.spring.store;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.setting.StoreSetting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/** Translation of {@code metastore.auto-cluster.*} into the setup of a store. */
record AutoClusterBinding(
    AutoClusterProperties shared, AutoVoterProperties votes, AutoInstanceProperties own) {
  static final String GROUP = "metastore.auto-cluster";

  /** Letters of a name for the addresses, in which some may be missing, doubled or swapped. */
  private static final Pattern SIMILAR =
      Pattern.compile(
          "(spring)?[metasor]{8,10}(embedded)?a[uto]{2,4}[cluster]{6,8}(?!.*port).*|autoclusteraddresses");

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
            StrictBinding.bind(environment, AutoVoterProperties.class),
            StrictBinding.bind(environment, AutoInstanceProperties.class));
    MetastoreProperties.Embedded embedded = others.embedded();
    if (read.group().values().isEmpty()) {
      if (embedded != null && embedded.cluster() == null && !isMeantToRunAlone(environment)) {
        environment.getPropertySources().forEach(AutoClusterBinding::refuseStrayAddresses);
      }
      return Optional.empty();
    }
    if (others.remote() != null) {
      throw EmbeddedSettings.both(GROUP + ".*", "metastore.remote.*");
    }
    if (embedded != null && embedded.cluster() != null) {
      throw EmbeddedSettings.both(GROUP + ".*", "metastore.embedded.cluster.*");
    }
    if (embedded == null || embedded.directory() == null) {
      throw StoreOpener.missing("metastore.embedded.directory", GROUP + ".*");
    }
    return Optional.of(read);
  }

  /** A profile can unset the addresses with an empty value. */
  private static boolean isMeantToRunAlone(ConfigurableEnvironment environment) {
    return isTurnedOff(environment)
        || TestEnvironment.isMarked(environment)
        || Binder.get(environment).bind(GROUP + ".addresses", String.class).isBound();
  }

  /** {@link StrictBinding} passes over variables, system properties and other prefixes. */
  private static void refuseStrayAddresses(PropertySource<?> source) {
    if (source instanceof EnumerablePropertySource<?> names) {
      for (String name : names.getPropertyNames()) {
        if (SIMILAR.matcher(name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "")).matches()
            && !name.contains("_SERVICE_")
            && String.valueOf(source.getProperty(name)).matches("(?s).*:\\d.*")) {
          throw new SetupException(
              name
                  + " is set, but "
                  + GROUP
                  + ".addresses is not. Each instance would have a store of its own.",
              "Correct the name, or set " + GROUP + ".enabled=false.");
        }
      }
    }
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

  EmbeddedSetup apply(EmbeddedSetup setup) {
    Duration election = Objects.requireNonNullElse(shared.electionTimeout(), Duration.ofSeconds(1));
    return EmbeddedSettings.electing(setup, GROUP + ".election-timeout", election)
        .inCluster(cluster());
  }

  AutoCluster cluster() {
    String token = shared.token();
    if (token == null || shared.addresses().isEmpty()) {
      throw StoreOpener.missing(GROUP + (token == null ? ".token" : ".addresses"), GROUP + ".*");
    }
    PropertyGroup group = group();
    AutoCluster made =
        group.checked("addresses", shared.addresses(), all -> AutoCluster.of(token, all));
    made = group.applyTo(made, StoreSetting.AUTO_CLUSTER);
    if (own.startTimeout() != null) {
      made =
          made.withStartTimeout(
              PropertyValue.atLeast(
                  GROUP + ".start-timeout", own.startTimeout(), Duration.ofSeconds(1)));
    }
    if (own.peerUrl() != null) {
      var url = new PropertyValue(GROUP + ".peer-url", own.peerUrl());
      made = group.checked("peer-url", url.url(), made::withPeerUrl);
    }
    return own.listenAddress() == null
        ? made
        : made.withPeerListen(
            new PropertyValue(GROUP + ".listen-address", own.listenAddress()).address());
  }

  private PropertyGroup group() {
    return PropertyGroup.of(GROUP + ".", shared, votes, own);
  }
}
