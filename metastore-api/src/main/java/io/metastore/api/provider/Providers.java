package io.metastore.api.provider;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Causes;
import java.util.Iterator;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Lookup of the service providers. It asks the calling thread's class loader first, then the one of
 * this library.
 *
 * <p>The first provider that is found is used. But MetaStore's own providers exist twice, plain and
 * relocated, and between these two the order of the class path does not decide (ADR 60).
 */
public final class Providers {
  private static final Predicate<String> PLAIN =
      Pattern.compile("io\\.metastore\\.(raft\\.embedded|client)\\.\\w+").asMatchPredicate();
  private static final Predicate<String> RELOCATED =
      Pattern.compile("io\\.metastore\\.\\w+\\.shaded\\..*").asMatchPredicate();

  /** Number of entries after which a search ends: a broken loader may fail for ever. */
  private static final int ENTRIES_MAX = 100;

  private Providers() {}

  /**
   * Makes a call to the provider of embedded stores.
   *
   * @param builtInTransport false if the members need another transport, which is a plug-in of the
   *     plain provider
   */
  @SuppressWarnings("unchecked") // Each provider has the same type arguments.
  public static <O, S, R> R embedded(
      boolean builtInTransport, Function<EmbeddedProvider<O, S>, R> call) {
    return call(
        EmbeddedProvider.class,
        builtInTransport ? RELOCATED : PLAIN,
        "metastore-embedded",
        provider -> call.apply((EmbeddedProvider<O, S>) provider));
  }

  /** Makes a call to the provider of clients. */
  @SuppressWarnings("unchecked") // Each provider has the same type arguments.
  public static <O, S> S remote(Function<RemoteProvider<O, S>, S> call) {
    return call(
        RemoteProvider.class,
        RELOCATED,
        "metastore-client",
        provider -> call.apply((RemoteProvider<O, S>) provider));
  }

  private static <R> R call(
      Class<?> service, Predicate<String> preferred, String module, Function<Object, R> call) {
    try {
      Object provider = find(service, preferred, module);
      return ContextLoader.seeing(provider.getClass(), () -> call.apply(provider));
    } catch (LinkageError e) {
      throw LibraryClash.refusal(e, module);
    }
  }

  /**
   * Returns the provider of a service.
   *
   * @param preferred accepts the class names of those of MetaStore's providers that win
   * @param module name of the module that contains the provider, for the message
   * @throws RefusedException if no provider is installed, or if it cannot be loaded
   */
  private static <T> T find(Class<T> service, Predicate<String> preferred, String module) {
    try {
      return load(service, preferred)
          .orElseThrow(
              () ->
                  new RefusedException(
                      ErrorCode.OTHER,
                      module + " is missing: add it to the module path or class path"));
    } catch (ServiceConfigurationError e) {
      if (e.getCause() instanceof LinkageError cause) {
        throw cause;
      }
      throw Causes.with(
          new RefusedException(
              ErrorCode.OTHER,
              module + " cannot be loaded from the module path or class path: " + e),
          e);
    }
  }

  private static <T> Optional<T> load(Class<T> service, Predicate<String> preferred) {
    return ContextLoader.seeing(service, () -> choose(ServiceLoader.load(service), preferred))
        .or(() -> choose(ServiceLoader.load(service, Providers.class.getClassLoader()), preferred));
  }

  private static <T> Optional<T> choose(ServiceLoader<T> loader, Predicate<String> preferred) {
    Iterator<T> providers = loader.iterator();
    T first;
    try {
      if (!providers.hasNext()) {
        return Optional.empty();
      }
      first = providers.next();
    } catch (ServiceConfigurationError | LinkageError e) {
      // A plain provider may not even load beside the program's libraries.
      return Optional.of(next(providers, preferred).orElseThrow(() -> e));
    }
    String name = first.getClass().getName();
    return PLAIN.or(RELOCATED).and(preferred.negate()).test(name)
        ? next(providers, preferred).or(() -> Optional.of(first))
        : Optional.of(first);
  }

  private static <T> Optional<T> next(Iterator<T> providers, Predicate<String> wanted) {
    for (int i = 0; i < ENTRIES_MAX; i++) {
      try {
        if (!providers.hasNext()) {
          break;
        }
        T provider = providers.next();
        if (wanted.test(provider.getClass().getName())) {
          return Optional.of(provider);
        }
      } catch (ServiceConfigurationError | LinkageError e) {
        // Only the first provider's failure counts; the loader continues with the next one.
      }
    }
    return Optional.empty();
  }
}
