package io.metastore.api.provider;

/**
 * Service that connects to stores on servers, found by {@link java.util.ServiceLoader}.
 * Thread-safe.
 *
 * @param <O> always {@code ConnectOptions}
 * @param <S> always {@code Metastore}
 */
public interface RemoteProvider<O, S> {
  /** Returns a client that has sent nothing yet. */
  S connect(O options);
}
