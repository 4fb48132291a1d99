package io.metastore.spring.store;

import io.metastore.api.TlsSource;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * SSL bundle of Spring Boot as the source of a store's TLS, which follows the bundle's reloads.
 *
 * <p>An import of configuration opens the store before there are beans. The bundle is then read
 * from its properties, and followed from the end of the start.
 */
final class TlsBundle implements ApplicationListener<ContextRefreshedEvent> {
  static final String PROPERTY = "metastore.tls.bundle";

  private final ConfigurableApplicationContext context;
  private final PropertyValue name;
  private final boolean forMember;
  private final AtomicReference<TlsSource> newest = new AtomicReference<>();

  private TlsBundle(ConfigurableApplicationContext context, String name, boolean forMember) {
    this.context = context;
    this.name = new PropertyValue(PROPERTY, name);
    this.forMember = forMember;
  }

  /**
   * Returns the keys of a bundle.
   *
   * @throws SetupException if the bundle does not exist or cannot be used
   */
  static TlsSource source(ConfigurableApplicationContext context, String name, boolean forMember) {
    TlsBundle bundle = new TlsBundle(context, name, forMember);
    try {
      if (!context.isActive() || !bundle.follow()) {
        bundle.use(bundle.ofProperties());
        context.addApplicationListener(bundle);
      }
    } catch (IllegalStateException e) {
      throw bundle.name.refused(
          "cannot be loaded: " + e.getMessage(), "Check the bundle's files and passwords.");
    }
    return TlsSource.changing(bundle.newest::get);
  }

  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      var _ = follow();
    }
  }

  /** Uses Boot's bundle and its reloads. Returns false if Boot has no such bundle. */
  private boolean follow() {
    SslBundles bundles = context.getBeanProvider(SslBundles.class).getIfAvailable();
    if (bundles == null || !bundles.getBundleNames().contains(name.text())) {
      return false;
    }
    bundles.addBundleUpdateHandler(name.text(), this::use);
    use(bundles.getBundle(name.text()));
    return true;
  }

  private SslBundle ofProperties() {
    SslProperties.Bundles bundles =
        Binder.get(context.getEnvironment())
            .bindOrCreate("spring.ssl", SslProperties.class)
            .getBundle();
    var pem = bundles.getPem().get(name.text());
    var jks = bundles.getJks().get(name.text());
    if (pem != null) {
      return PropertiesSslBundle.get(pem);
    }
    if (jks != null) {
      return PropertiesSslBundle.get(jks);
    }
    throw name.refused(
        "is not an SSL bundle", "Define it below spring.ssl.bundle.pem or spring.ssl.bundle.jks.");
  }

  private void use(SslBundle bundle) {
    if (bundle.getOptions().isSpecified()) {
      throw name.refused(
          "has options, which MetaStore cannot apply",
          "Use a bundle without ciphers and protocols. MetaStore uses TLS 1.2 and 1.3.");
    }
    if (forMember && bundle.getStores().getTrustStore() == null) {
      throw name.refused(
          "has no trust store, which an embedded store needs",
          "Give the bundle a trust store with the CA of the members and clients.");
    }
    newest.set(
        TlsSource.of(
            bundle.getManagers().getKeyManagerFactory(),
            bundle.getManagers().getTrustManagerFactory()));
  }
}
