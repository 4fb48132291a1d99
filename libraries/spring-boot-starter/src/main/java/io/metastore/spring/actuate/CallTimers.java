package io.metastore.spring.actuate;

import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.CallObserver;
import io.metastore.api.recipe.RecipeHost;
import io.metastore.spring.store.StoreDecorator;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.Set;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Timer {@code metastore.calls} for the application's blocking calls on keys, and counters for the
 * runs of its transactions. Thread-safe.
 */
final class CallTimers implements StoreDecorator, MeterBinder, CallObserver {
  private static final Set<String> TIMED = Set.of("get", "range", "put", "delete", "txn");

  // The store is created before the application's registries are ready.
  private final CompositeMeterRegistry registries = new CompositeMeterRegistry();
  private final Counter runs = registries.counter("metastore.transaction.runs");
  private final Counter conflicts = registries.counter("metastore.transaction.conflicts");

  @Override
  public void bindTo(MeterRegistry registry) {
    registries.add(registry);
  }

  @Override
  public Metastore decorate(Metastore store) {
    if (store instanceof RecipeHost host) {
      host.recipeSlot().observeBy(this);
    }
    ProxyFactory proxy = new ProxyFactory(store);
    proxy.setInterfaces(Metastore.class);
    proxy.addAdvice(
        (MethodInterceptor)
            call -> TIMED.contains(call.getMethod().getName()) ? timed(call) : call.proceed());
    return (Metastore) proxy.getProxy(Metastore.class.getClassLoader());
  }

  private @Nullable Object timed(MethodInvocation call) throws Throwable {
    return this.<@Nullable Object, Throwable>time(call.getMethod().getName(), call::proceed);
  }

  @Override
  public <T> T observe(String operation, Supplier<T> call) {
    return time(operation, call::get);
  }

  private interface Call<T extends @Nullable Object, X extends Throwable> {
    T make() throws X;
  }

  private <T extends @Nullable Object, X extends Throwable> T time(
      String operation, Call<T, X> call) throws X {
    Timer.Sample sample = Timer.start(registries);
    String outcome = "error";
    try {
      T result = call.make();
      outcome = "success";
      return result;
    } catch (MetastoreException e) {
      outcome =
          switch (e) {
            case RefusedException _ -> "refused";
            case UnavailableException _ -> "unavailable";
            case UnknownOutcomeException _ -> "unknown";
          };
      throw e;
    } finally {
      sample.stop(registries.timer("metastore.calls", "operation", operation, "outcome", outcome));
    }
  }

  @Override
  public void countRun() {
    runs.increment();
  }

  @Override
  public void countConflict() {
    conflicts.increment();
  }
}
