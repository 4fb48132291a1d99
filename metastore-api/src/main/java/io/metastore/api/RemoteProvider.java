package io.metastore.api;

/**
 * Service that connects to stores on servers, found by {@link java.util.ServiceLoader}. Programs
 * use {@link Metastore#connect(ConnectOptions)} instead. Thread-safe.
 */
public interface RemoteProvider {
  /** Connects to a store, as described for {@link Metastore#connect(ConnectOptions)}. */
  Metastore connect(ConnectOptions options);

  /** Connects with all options. The default supports only those of {@link ConnectOptions}. */
  default Metastore connectWith(RemoteSetup setup) {
    return connect(setup.options());
  }
}
