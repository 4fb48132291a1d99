package io.metastore.junit;

import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Store of a running class with {@link MetastoreTest}, for other extensions such as Spring's. They
 * may ask before this module's extension has run. Thread-safe.
 */
public final class ClassStore {
  private static final Map<Class<?>, ClassStore> RUNNING = new ConcurrentHashMap<>();

  private final Class<?> owner;
  private final MetastoreTest wanted;
  private final Queue<Runnable> beforeClose = new ConcurrentLinkedQueue<>();
  private final Object opening = new Object();
  // Written while opening is held.
  private volatile @Nullable TestStore store;

  private ClassStore(Class<?> owner, MetastoreTest wanted) {
    this.owner = owner;
    this.wanted = wanted;
  }

  /**
   * Returns the store of a test class, or of the nearest class around a nested one; empty if none
   * of them has the annotation. It is the same object until the last test of that class has run.
   */
  public static Optional<ClassStore> of(Class<?> testClass) {
    MetastoreTest wanted = testClass.getAnnotation(MetastoreTest.class);
    if (wanted != null) {
      return Optional.of(RUNNING.computeIfAbsent(testClass, key -> new ClassStore(key, wanted)));
    }
    Class<?> outer = testClass.getEnclosingClass();
    return outer == null || Modifier.isStatic(testClass.getModifiers())
        ? Optional.empty()
        : of(outer);
  }

  /** Returns the store, and opens it at the first call. */
  public TestStore store() {
    synchronized (opening) {
      if (store == null) {
        store =
            wanted.tls()
                ? TestStore.openWithTls(wanted.members(), wanted.storage())
                : TestStore.open(wanted.members(), wanted.storage());
      }
      return store;
    }
  }

  /** Adds an action that runs after the last test of the class, while the store is still open. */
  public void beforeClose(Runnable action) {
    beforeClose.add(action);
  }

  /** Runs the actions, then closes an open store. A later run of the class gets another store. */
  void finish(Consumer<TestStore> closer) {
    RUNNING.remove(owner, this);
    try {
      CloseActions.runInOrder(beforeClose.toArray(Runnable[]::new));
    } finally {
      if (store != null) {
        closer.accept(store);
      }
    }
  }
}
