package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;

/**
 * Service that connects to stores on servers, found by {@link java.util.ServiceLoader}. Programs
 * use {@link Metastore#remote} instead. Thread-safe.
 */
public interface RemoteProvider {
  /** Connects to a store, as described for {@link Metastore#connect(ConnectOptions)}. */
  Metastore connect(ConnectOptions options);

  /** Connects with all options. The default supports only those of {@link ConnectOptions}. */
  default Metastore connectWith(RemoteSetup setup) {
    if (setup.credentials().isPresent()) {
      throw new RefusedException(
          ErrorCode.NOT_CAPABLE, getClass().getName() + " does not support withCredentials");
    }
    return connect(setup.options());
  }
}
