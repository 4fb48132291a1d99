package io.metastore.spring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestStore;
import io.metastore.spring.shedlock.MetastoreLockProvider;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Applications that stop while a job has a lock. */
@Tag("examples")
@MetastoreTest
final class OrderlyStopIT {
  /** Job that knows nothing of the store's bean until it runs, as with ShedLock's annotations. */
  record Job(ObjectProvider<LockProvider> locks, CountDownLatch working, CountDownLatch end) {
    @Scheduled(initialDelay = 0)
    void run() {
      var hour = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
      SimpleLock lock = locks.getObject().lock(hour).orElseThrow();
      working.countDown();
      try {
        end.await();
      } catch (InterruptedException e) {
        end.countDown();
      }
      // The job's clean-up. A store that does not wait for the job closes meanwhile.
      long start = System.nanoTime();
      while (System.nanoTime() - start < Duration.ofMillis(300).toNanos()) {
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      }
      lock.unlock();
    }
  }

  @EnableScheduling
  static class WithJob extends Applications.Small {
    @Bean
    Job job(ObjectProvider<LockProvider> locks) {
      return new Job(locks, new CountDownLatch(1), new CountDownLatch(1));
    }

    /** The default time is too short for a busy machine. */
    @Bean
    RunningJobs patience(ConfigurableApplicationContext context) {
      return new RunningJobs(context, Duration.ofMinutes(2));
    }
  }

  /** Its scheduler is older than the store, so Spring alone would end it after the store. */
  static class WithPool extends WithJob {
    @Bean
    ThreadPoolTaskScheduler scheduler() {
      ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
      scheduler.setAcceptTasksAfterContextClose(true);
      return scheduler;
    }
  }

  /** Has the scheduler that Boot uses for virtual threads, which interrupts no job. */
  static class WithThreadPerJob extends WithJob {
    @Bean
    SimpleAsyncTaskScheduler scheduler(Job job) {
      return new SimpleAsyncTaskScheduler() {
        private static final long serialVersionUID = 1L;

        @Override
        public void close() {
          super.close();
          job.end().countDown();
        }
      };
    }
  }

  @Test
  void anInterruptDuringTheReleaseStillShortensTheLock(TestStore test) {
    Metastore store = test.client().withTimeout(Duration.ofMinutes(1));
    AtomicBoolean interrupts = new AtomicBoolean();
    MethodInterceptor stop =
        call -> {
          if (interrupts.getAndSet(false)) {
            Thread.currentThread().interrupt();
          }
          return call.proceed();
        };
    ProxyFactory proxy = new ProxyFactory(store);
    proxy.addAdvice(stop);
    var hour =
        new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ofMinutes(30));
    SimpleLock lock =
        new MetastoreLockProvider((Metastore) proxy.getProxy()).lock(hour).orElseThrow();
    interrupts.set(true);
    lock.unlock();
    assertTrue(Thread.interrupted());
    long lease = store.get("/shedlock/job").orElseThrow().lease();
    assertTrue(store.leaseStatus(lease).orElseThrow().ttl().toMinutes() <= 30);
  }

  @ParameterizedTest
  @ValueSource(classes = {WithPool.class, WithThreadPerJob.class})
  void aJobThatEndsDuringTheStopReleasesItsLock(Class<?> application, TestStore test) {
    String prefix = "/" + application.getSimpleName() + "/";
    try (var context =
        Applications.run(
            application,
            "metastore.remote.endpoints=" + test.endpoint(),
            "metastore.shedlock.prefix=" + prefix)) {
      Await.until("the job", () -> context.getBean(Job.class).working().getCount() == 0);
      assertTrue(context.getBean(Metastore.class).get(prefix + "job").isPresent());
    }
    assertTrue(Await.answer("a get", () -> test.client().get(prefix + "job")).isEmpty());
  }
}
