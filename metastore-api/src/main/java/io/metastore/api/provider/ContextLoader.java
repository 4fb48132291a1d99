package io.metastore.api.provider;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives a call a context class loader that knows MetaStore. Ratis finds its classes by that loader,
 * and remembers the first one. In a fat jar, a thread of the common pool has one that lacks them.
 */
final class ContextLoader {
  private ContextLoader() {}

  /** Runs a call. A loader that sees the class stays, because it may have plug-ins too. */
  static <T> T seeing(Class<?> type, Supplier<T> call) {
    Thread thread = Thread.currentThread();
    ClassLoader given = thread.getContextClassLoader();
    if (sees(given, type)) {
      return call.get();
    }
    thread.setContextClassLoader(type.getClassLoader());
    try {
      return call.get();
    } finally {
      thread.setContextClassLoader(given);
    }
  }

  private static boolean sees(@Nullable ClassLoader loader, Class<?> type) {
    try {
      return Class.forName(type.getName(), false, loader).equals(type);
    } catch (ClassNotFoundException | LinkageError e) {
      return false;
    }
  }
}
