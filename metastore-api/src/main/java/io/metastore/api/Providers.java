package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * Lookup of the service providers behind {@link Metastore}. It asks the calling thread's class
 * loader first, then the one of this library.
 */
final class Providers {
  private Providers() {}

  /**
   * Returns the provider of a service.
   *
   * @param module name of the module that contains the provider, for the message
   * @throws RefusedException if no provider is installed, or if it cannot be loaded
   */
  static <T> T find(Class<T> service, String module) {
    try {
      return load(service)
          .or(() -> load(FormerProviders.of(service)))
          .orElseThrow(
              () ->
                  new RefusedException(
                      ErrorCode.OTHER,
                      module + " is missing: add it to the module path or class path"));
    } catch (ServiceConfigurationError e) {
      throw new RefusedException(
          ErrorCode.OTHER, module + " cannot be loaded from the module path or class path: " + e);
    }
  }

  private static <T> Optional<T> load(Class<T> service) {
    return ServiceLoader.load(service)
        .findFirst()
        .or(() -> ServiceLoader.load(service, Providers.class.getClassLoader()).findFirst());
  }
}
