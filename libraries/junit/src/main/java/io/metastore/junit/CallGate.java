package io.metastore.junit;

import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.recipe.Namespace;
import io.metastore.api.recipe.RecipeHost;
import io.metastore.api.recipe.RecipeStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

/** Gate in front of a store, which holds back calls while it is shut. Thread-safe. */
final class CallGate {
  private static final Set<String> UNGATED = Set.of("close", "recipeSlot", "timeout");

  // The gate is open when the latch's count is 0.
  private final AtomicReference<CountDownLatch> gate = new AtomicReference<>(new CountDownLatch(0));

  /** Holds back calls from now on; calls that are under way go on. */
  void shut() {
    gate.updateAndGet(latch -> latch.getCount() == 0 ? new CountDownLatch(1) : latch);
  }

  /** Releases the waiting calls, and lets later ones pass. */
  void open() {
    gate.get().countDown();
  }

  /** Returns a store whose calls pass this gate, except for its close. */
  Metastore guard(Metastore store) {
    return (Metastore)
        Proxy.newProxyInstance(
            CallGate.class.getClassLoader(),
            new Class<?>[] {RecipeStore.class},
            (proxy, method, arguments) -> call(store, proxy, method, arguments));
  }

  private Object call(Metastore store, Object proxy, Method method, Object[] arguments)
      throws Throwable {
    // Recipes and namespaces keep the store that has made them, which must be the guarded one.
    if (method.getName().equals("namespace")) {
      return Namespace.of((RecipeHost) proxy, (String) arguments[0]);
    }
    if (store.getClass().getMethod(method.getName(), method.getParameterTypes()).isDefault()) {
      return InvocationHandler.invokeDefault(proxy, method, arguments);
    }
    if (!UNGATED.contains(method.getName())) {
      await();
    }
    try {
      Object result = method.invoke(store, arguments);
      return result instanceof Metastore view ? guard(view) : result;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private void await() {
    try {
      gate.get().await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    }
  }
}
