package io.metastore.spring;

import io.metastore.api.Metastore;
import io.metastore.api.recipe.RecipeHost;
import io.metastore.spring.lock.LeaderLocks;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.ClassUtils;

/**
 * Keeps the store open until the application's jobs have ended, so that they can release their
 * locks. Spring interrupts jobs when it destroys their executor, but does not wait for them. So
 * this bean has itself destroyed after the executors and before the store, and waits there. Leaders
 * keep their keys for that time, see {@link Resignations}.
 *
 * <p>Only the thread that starts or closes the context uses this class.
 */
final class RunningJobs
    implements ApplicationListener<ContextClosedEvent>,
        BeanNameAware,
        DisposableBean,
        SchedulingConfigurer {
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final String LOCK_REGISTRY =
      "org.springframework.integration.support.locks.LockRegistry";

  private final ConfigurableApplicationContext context;
  private final Duration timeout;
  private final List<ExecutorService> pools = new ArrayList<>();
  private final ScheduledRuns runs = new ScheduledRuns();
  private final Resignations resignations = new Resignations(runs::any);
  // Set by Spring before any other call.
  private String ownName = "";

  RunningJobs(ConfigurableApplicationContext context, Duration timeout) {
    this.context = context;
    this.timeout = timeout;
  }

  @Override
  public void setBeanName(String name) {
    ownName = name;
  }

  @Override
  public void configureTasks(ScheduledTaskRegistrar registrar) {
    runs.observe(registrar, context.getBeanProvider(ObservationRegistry.class).stream());
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (!event.getApplicationContext().equals(context)) {
      return;
    }
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    List<Object> all = new ArrayList<>();
    for (String name : beans.getSingletonNames()) {
      Object bean = beans.getSingleton(name);
      if (bean != null) {
        all.add(target(bean));
      }
      switch (bean) {
        case Metastore _ -> beans.registerDependentBean(name, ownName);
        case ScheduledTaskHolder holder -> runs.add(holder.getScheduledTasks());
        case Executor executor -> {
          beans.registerDependentBean(ownName, name);
          ExecutorService pool = pool(executor);
          if (pool != null) {
            pools.add(pool);
          }
        }
        case null, default -> {}
      }
    }
    delayResignations(all);
  }

  /** Returns the object behind the proxies of a bean. */
  private static Object target(Object bean) {
    Object inner = AopProxyUtils.getSingletonTarget(bean);
    return inner == null ? bean : target(inner);
  }

  private void delayResignations(List<Object> beans) {
    for (Object bean : beans) {
      if (bean instanceof RecipeHost store) {
        store.recipeSlot().resignBy(resignations::resign);
      }
    }
    if (ClassUtils.isPresent(LOCK_REGISTRY, RunningJobs.class.getClassLoader())) {
      LeaderLocks.resignBy(beans, resignations::resign);
    }
  }

  private static @Nullable ExecutorService pool(Executor executor) {
    try {
      ExecutorService pool =
          switch (executor) {
            case ThreadPoolTaskScheduler scheduler -> scheduler.getScheduledExecutor();
            case ThreadPoolTaskExecutor threads -> threads.getThreadPoolExecutor();
            case ExecutorService service -> service;
            default -> null;
          };
      return pool == null || pool.isTerminated() ? null : pool;
    } catch (IllegalStateException | UnsupportedOperationException e) {
      // The executor was never started, or a container manages it and does not tell its state.
      return null;
    }
  }

  @Override
  public void destroy() {
    awaitJobs();
    resignations.finish();
  }

  private void awaitJobs() {
    long start = System.nanoTime();
    while (anyRuns()) {
      if (System.nanoTime() - start > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
        LoggerFactory.getLogger(RunningJobs.class)
            .warn(
                "The store closes while a job still runs. The job's locks and the leaders' keys may stay until they expire");
        return;
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private boolean anyRuns() {
    return pools.stream().anyMatch(pool -> pool.isShutdown() && !pool.isTerminated()) || runs.any();
  }
}
