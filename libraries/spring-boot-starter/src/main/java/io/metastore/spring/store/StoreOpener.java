package io.metastore.spring.store;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.OpenOptions;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.error.RefusedException;
import io.metastore.spring.store.MetastoreProperties.Remote;
import io.metastore.spring.store.MetastoreProperties.Tls;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** Opener of the store that the properties describe. */
public final class StoreOpener {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOpener.class);
  private static final String ENDPOINTS = "metastore.remote.endpoints";

  private StoreOpener() {}

  /**
   * Opens or connects the store, which the caller must close. It waits for a quorum only with
   * {@code metastore.auto-cluster.*}, until this instance is ready.
   *
   * @param context application that has the SSL bundles, the further properties and each {@link
   *     StoreCustomizer}
   * @throws SetupException if the properties are incomplete or contradictory, or if the store
   *     cannot be opened
   */
  public static Metastore open(
      MetastoreProperties properties, ConfigurableApplicationContext context) {
    if (properties.embedded() == null
        || properties.remote() != null
        || !TestEnvironment.isMarked(context.getEnvironment())) {
      return openNew(properties, context);
    }
    if (TestEnvironment.replacesCluster(context.getEnvironment())) {
      LOG.info(
          "This test gets an empty store in memory. Set metastore.test.join-cluster=true to use the configured cluster");
    }
    return SharedStores.open(properties.embedded(), () -> openNew(properties, context));
  }

  private static Metastore openNew(
      MetastoreProperties properties, ConfigurableApplicationContext context) {
    Remote remote = properties.remote();
    MetastoreProperties.Embedded embedded = properties.embedded();
    if (remote != null
        && (embedded != null || OperationSettings.areSet(context.getEnvironment()))) {
      throw new SetupException(
          "Both metastore.remote.* and metastore.embedded.* are set.",
          "Keep only one of them. A profile can unset a property with an empty value.");
    }
    Optional<AutoClusterBinding> automatic =
        AutoClusterBinding.of(context.getEnvironment(), properties);
    Duration timeout =
        PropertyValue.atLeast(
            "metastore.request-timeout", properties.requestTimeout(), Duration.ofMillis(100));
    Tls tls = properties.tls();
    requireBoth("metastore.tls.certificate", tls.certificate(), "metastore.tls.key", tls.key());
    if (tls.bundle() != null && (tls.certificate() != null || tls.authorities() != null)) {
      throw new SetupException(
          "Both " + TlsBundle.PROPERTY + " and files in metastore.tls.* are set.",
          "Keep only one of them.");
    }
    try {
      TlsSource bundle =
          tls.bundle() == null ? null : TlsBundle.source(context, tls.bundle(), embedded != null);
      if (remote != null) {
        RemoteSetup setup = setup(remote, tls, bundle).withRequestTimeout(timeout);
        return customized(setup, context, StoreCustomizer::remote).connect();
      }
      if (embedded != null) {
        if (isSet(tls) && automatic.isEmpty()) {
          EmbeddedSettings.requirePort(embedded);
        }
        EmbeddedSetup setup =
            EmbeddedSettings.setup(embedded, tls, bundle).withRequestTimeout(timeout);
        return openEmbedded(automatic.isEmpty() ? setup : automatic.get().apply(setup), context);
      }
    } catch (RefusedException | IllegalArgumentException e) {
      throw new SetupException(
          "The store cannot be opened: " + e.getMessage(),
          "Check metastore."
              + (remote != null ? "remote" : "embedded")
              + (automatic.isPresent() ? ".*, " + AutoClusterBinding.GROUP : "")
              + ".* and metastore.tls.*.");
    }
    throw new SetupException(
        "No store is configured.",
        "Set metastore.embedded.directory for a store in this application, "
            + ENDPOINTS
            + " for servers, or metastore.enabled=false.");
  }

  private static Metastore openEmbedded(
      EmbeddedSetup plain, ConfigurableApplicationContext context) {
    EmbeddedSetup setup = OperationSettings.apply(plain, context.getEnvironment());
    if (!TestEnvironment.replacesCluster(context.getEnvironment())) {
      setup = customized(setup, context, StoreCustomizer::embedded);
    }
    OpenOptions options = setup.options();
    if (options.cluster().isEmpty() && options.peerListen().getPort() == 0) {
      LOG.info(
          "The embedded store is in no cluster. Other instances of this application do not share its keys and locks");
    }
    if (options.history().isZero() && options.revisions() == 0) {
      LOG.warn(
          "The embedded store keeps all former values, so it grows with each write and each lock. Set metastore.embedded.maintenance.history, for example to 1h");
    }
    return setup.open();
  }

  private static <T> T customized(
      T plain, ConfigurableApplicationContext context, BiFunction<StoreCustomizer, T, T> step) {
    List<StoreCustomizer> all =
        new ArrayList<>(
            SpringFactoriesLoader.loadFactories(StoreCustomizer.class, context.getClassLoader()));
    if (context.isActive()) {
      context.getBeanProvider(StoreCustomizer.class).orderedStream().forEach(all::add);
    } else {
      context.addBeanFactoryPostProcessor(StoreOpener::refuseLateCustomizers);
    }
    T setup = plain;
    for (StoreCustomizer customizer : all) {
      setup =
          Objects.requireNonNull(
              step.apply(customizer, setup),
              customizer.getClass().getName() + " has returned null");
    }
    return setup;
  }

  private static void refuseLateCustomizers(ListableBeanFactory beans) {
    String[] names = beans.getBeanNamesForType(StoreCustomizer.class, true, false);
    if (names.length > 0) {
      throw new SetupException(
          "The bean "
              + names[0]
              + " cannot adjust the store, which spring.config.import opens before all beans.",
          "Remove the bean, and list its class under "
              + StoreCustomizer.class.getName()
              + " in META-INF/spring.factories.");
    }
  }

  /**
   * Returns the time to live of locks.
   *
   * @throws SetupException if it is less than a second
   */
  public static Duration lockTtl(MetastoreProperties properties) {
    return PropertyValue.atLeast(
        "metastore.locks.ttl", properties.locks().ttl(), Duration.ofSeconds(1));
  }

  private static RemoteSetup setup(Remote remote, Tls tls, @Nullable TlsSource bundle) {
    if (remote.endpoints().isEmpty()) {
      throw missing(ENDPOINTS, "metastore.remote.*");
    }
    requireBoth(
        "metastore.remote.username",
        remote.username(),
        "metastore.remote.password",
        remote.password());
    List<URI> endpoints = urls(ENDPOINTS, remote.endpoints());
    requireScheme(ENDPOINTS, endpoints, isSet(tls) ? "https" : endpoints.getFirst().getScheme());
    RemoteSetup setup =
        Metastore.remote(endpoints.stream().map(URI::toString).toArray(String[]::new));
    if (remote.followMembers()) {
      setup = setup.followingMembers();
    }
    if (bundle != null) {
      setup = setup.withTls(bundle);
    }
    Path authorities = tls.authorities() == null ? null : file("authorities", tls.authorities());
    if (tls.certificate() != null && tls.key() != null) {
      Path certificate = file("certificate", tls.certificate());
      Path key = file("key", tls.key());
      setup =
          setup.withTls(
              authorities == null
                  ? TlsSource.ofPem(certificate, key)
                  : TlsSource.ofPem(certificate, key, authorities));
    } else if (authorities != null) {
      setup = setup.withTls(TlsSource.trustingPem(authorities));
    }
    return remote.username() == null || remote.password() == null
        ? setup
        : setup.asUser(remote.username(), remote.password());
  }

  static boolean isSet(Tls tls) {
    return tls.certificate() != null || tls.authorities() != null || tls.bundle() != null;
  }

  static Path file(String tlsProperty, String text) {
    return new PropertyValue("metastore.tls." + tlsProperty, text).file();
  }

  static List<URI> urls(String property, List<String> texts) {
    return texts.stream().map(text -> new PropertyValue(property, text.strip()).url()).toList();
  }

  static void requireScheme(String property, Collection<URI> urls, String scheme) {
    for (URI url : urls) {
      if (!scheme.equals(url.getScheme())) {
        throw new PropertyValue(property, url.toString())
            .refused(
                "does not begin with " + scheme + "://",
                "Use https in all URLs with metastore.tls.*, and http in all URLs without TLS.");
      }
    }
  }

  private static void requireBoth(
      String first, @Nullable String firstValue, String second, @Nullable String secondValue) {
    if ((firstValue == null) != (secondValue == null)) {
      throw firstValue == null ? missing(first, second) : missing(second, first);
    }
  }

  static SetupException missing(String property, String neededBy) {
    return new SetupException(
        property + " is not set, but " + neededBy + " needs it.", "Set " + property + ".");
  }
}
