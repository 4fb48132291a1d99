package io.metastore.spring.store;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.RemoteSetup;

/**
 * Adjustment of the store that the properties describe, before the store opens.
 *
 * <p>Declare it as a bean, or list its class in {@code META-INF/spring.factories}. Only the list
 * works with {@code spring.config.import=metastore:}, which opens the store before there are beans.
 * Listed customizers run first, and each kind runs in Spring's order. None applies to a store that
 * replaces the configured one in a test.
 */
public interface StoreCustomizer {
  /** Returns the setup to use for an embedded store. */
  default EmbeddedSetup embedded(EmbeddedSetup setup) {
    return setup;
  }

  /** Returns the setup to use for a connection to servers. */
  default RemoteSetup remote(RemoteSetup setup) {
    return setup;
  }
}
