package io.metastore.client;

import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.host.RecipeSlot;
import io.metastore.api.recipe.Namespace;
import io.metastore.api.recipe.RecipeHost;
import io.metastore.api.recipe.RecipeStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Store whose basic calls go to a real store, unless a test replaces them. Thread-safe. */
final class ScriptedStore {
  /** Replacement of one call, which may make the real call. */
  interface Step {
    Object run(Callable<Object> real) throws Exception;
  }

  private final Metastore real;
  private final Map<String, Queue<Step>> steps = new ConcurrentHashMap<>();
  private final Map<Predicate<Txn>, Function<Txn, TxnResult>> answers = new ConcurrentHashMap<>();
  private volatile Consumer<Range> beforeRange = range -> {};

  ScriptedStore(Metastore real) {
    this.real = real;
  }

  /** Replaces the first call of a method that has no replacement yet. */
  void next(String method, Step step) {
    stepsOf(method).add(step);
  }

  /** Replaces the result of all transactions of a kind, which are not run. */
  void answerAll(Predicate<Txn> kind, TxnResult result) {
    replaceAll(kind, txn -> result);
  }

  /** Runs a function in place of all transactions of a kind. */
  void replaceAll(Predicate<Txn> kind, Function<Txn, TxnResult> replacement) {
    answers.put(kind, replacement);
  }

  /** Runs an action before each call of {@code range} that reaches the real store. */
  void beforeEachRange(Consumer<Range> action) {
    beforeRange = action;
  }

  private Queue<Step> stepsOf(String method) {
    return steps.computeIfAbsent(method, name -> new ConcurrentLinkedQueue<>());
  }

  /** Returns a store whose recipes are those of another program than the real store's. */
  Metastore store() {
    return proxy(new RecipeSlot(((RecipeHost) real).recipeSlot()::delay));
  }

  /** Returns a store whose recipes share their leases and writes with those of the real one. */
  Metastore host() {
    return proxy(((RecipeHost) real).recipeSlot());
  }

  private Metastore proxy(RecipeSlot slot) {
    return (Metastore)
        Proxy.newProxyInstance(
            Metastore.class.getClassLoader(),
            new Class<?>[] {RecipeStore.class},
            (proxy, method, arguments) -> {
              if (method.isDefault()) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
              }
              if (method.getName().equals("namespace")) {
                return Namespace.of((RecipeHost) proxy, (String) arguments[0]);
              }
              if (method.getName().equals("recipeSlot")) {
                return slot;
              }
              if (method.getName().equals("withTimeout")) {
                return proxy;
              }
              Step step = stepsOf(method.getName()).poll();
              return step == null
                  ? call(method, arguments)
                  : step.run(() -> call(method, arguments));
            });
  }

  private Object call(Method method, Object[] arguments) throws Exception {
    for (Map.Entry<Predicate<Txn>, Function<Txn, TxnResult>> answer : answers.entrySet()) {
      if (method.getName().equals("txn") && answer.getKey().test((Txn) arguments[0])) {
        return answer.getValue().apply((Txn) arguments[0]);
      }
    }
    if (method.getName().equals("range")) {
      beforeRange.accept((Range) arguments[0]);
    }
    try {
      return method.invoke(real, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException() instanceof Exception cause ? cause : e;
    }
  }
}
