package io.metastore.spring;

import io.metastore.spring.store.MetastoreProperties;
import io.metastore.spring.store.MetastoreProperties.Embedded;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

/** Log lines about the defaults of an embedded store that do their harm without an error. */
final class EmbeddedNotices {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedNotices.class);

  private EmbeddedNotices() {}

  static void log(ConfigurableEnvironment environment) {
    Embedded embedded = MetastoreProperties.of(environment).embedded();
    if (embedded == null) {
      return;
    }
    boolean automatic =
        Binder.get(environment)
                .bind("metastore.auto-cluster.addresses", Bindable.listOf(String.class))
                .isBound()
            && Binder.get(environment)
                .bind("metastore.auto-cluster.enabled", Boolean.class)
                .orElse(true);
    if (embedded.cluster() == null && !automatic) {
      LOG.info(
          "The embedded store is in no cluster. Other instances of this application do not share its keys and locks");
    }
    if (embedded.maintenance().history() == null && embedded.maintenance().revisions() == null) {
      LOG.warn(
          "The embedded store keeps all former values, so it grows with each write and each lock. Set metastore.embedded.maintenance.history, for example to 1h");
    }
  }
}
