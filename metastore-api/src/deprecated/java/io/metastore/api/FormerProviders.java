package io.metastore.api;

import java.util.Map;

/** The former names of services, under which providers of earlier releases are registered. */
final class FormerProviders {
  @SuppressWarnings("deprecation") // the former names
  private static final Map<Class<?>, Class<?>> FORMER =
      Map.of(
          EmbeddedProvider.class, io.metastore.api.provider.EmbeddedProvider.class,
          RemoteProvider.class, io.metastore.api.provider.RemoteProvider.class);

  private FormerProviders() {}

  /** Returns the former name of a service; the service itself if it never had another. */
  static <T> Class<? extends T> of(Class<T> service) {
    return FORMER.getOrDefault(service, service).asSubclass(service);
  }
}
