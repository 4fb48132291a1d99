package io.metastore.app.plugin;

import java.util.function.Supplier;

/**
 * Runs code of a plug-in with the plug-in's context class loader. Many libraries look for their
 * resources and services with that loader, some only at their first use. The threads that a plug-in
 * starts inherit it. Thread-safe.
 */
record PluginContext(ClassLoader loader) {
  <T> T get(Supplier<T> call) {
    ClassLoader before = enter();
    try {
      return call.get();
    } finally {
      leave(before);
    }
  }

  void run(Runnable call) {
    ClassLoader before = enter();
    try {
      call.run();
    } finally {
      leave(before);
    }
  }

  /** Returns the loader for {@link #leave}. Frequent calls use these two, and need no lambda. */
  ClassLoader enter() {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    return before;
  }

  void leave(ClassLoader before) {
    Thread.currentThread().setContextClassLoader(before);
  }
}
