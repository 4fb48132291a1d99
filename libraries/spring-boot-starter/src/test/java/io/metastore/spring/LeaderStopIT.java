package io.metastore.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.ElectionCandidate;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestStore;
import io.metastore.spring.actuate.MetastoreActuatorAutoConfiguration;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Applications that stop while a scheduled job runs on their leader. */
@Tag("examples")
@MetastoreTest
final class LeaderStopIT {
  /** Its first run as the leader lasts until the test ends it. Later runs return at once. */
  record Job(
      LockRegistryLeaderInitiator initiator,
      ElectionCandidate candidate,
      AtomicInteger runs,
      CompletableFuture<Void> end) {
    @Scheduled(fixedRate = 100)
    void run() {
      if (initiator.getContext().isLeader()
          && candidate.isLeading()
          && runs.incrementAndGet() == 1) {
        end.join();
      }
    }
  }

  @EnableScheduling
  @ImportAutoConfiguration({
    MetastoreAutoConfiguration.class,
    MetastoreActuatorAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class
  })
  static class Leading {
    @Bean
    LockRegistryLeaderInitiator initiator(LockRegistry locks) {
      return new LockRegistryLeaderInitiator(locks);
    }

    @Bean
    ElectionCandidate candidate(
        Metastore store, @Value("${metastore.locks.prefix}") String prefix) {
      return store.election(prefix + "candidate").withTtl(HOUR).join("", term -> {}, () -> {});
    }

    @Bean
    Job job(LockRegistryLeaderInitiator initiator, ElectionCandidate candidate) {
      return new Job(initiator, candidate, new AtomicInteger(), new CompletableFuture<>());
    }

    @Bean
    RunningJobs patience(
        ConfigurableApplicationContext context, @Value("${patience}") long millis) {
      return new RunningJobs(context, Duration.ofMillis(millis));
    }
  }

  private static final Duration HOUR = Duration.ofHours(1);

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leadersKeepTheirKeysUntilTheJobHasEnded(boolean virtual, TestStore test) throws Exception {
    String prefix = "/virtual-" + virtual + "/";
    ConfigurableApplicationContext context = runJob(test, prefix, virtual, Duration.ofMinutes(2));
    Job job = context.getBean(Job.class);
    FutureTask<Void> stop = new FutureTask<>(context::close, null);
    try {
      Thread.ofPlatform().start(stop);
      Await.until("the initiator stops", () -> !job.initiator().getContext().isLeader());
      assertThrows(TimeoutException.class, () -> stop.get(2, TimeUnit.SECONDS));
      assertEquals(2, keys(test, prefix));
    } finally {
      job.end().complete(null);
    }
    stop.get();
    assertEquals(0, keys(test, prefix));
  }

  @Test
  void keysAreLeftToExpireIfTheJobOutlastsTheStop(TestStore test) {
    ConfigurableApplicationContext context = runJob(test, "/late/", true, Duration.ofMillis(100));
    Job job = context.getBean(Job.class);
    try {
      context.close();
      assertEquals(2, keys(test, "/late/"));
    } finally {
      job.end().complete(null);
    }
  }

  private static ConfigurableApplicationContext runJob(
      TestStore test, String prefix, boolean virtual, Duration patience) {
    ConfigurableApplicationContext context =
        Applications.run(
            Leading.class,
            "metastore.remote.endpoints=" + test.endpoint(),
            "metastore.locks.prefix=" + prefix,
            "metastore.locks.ttl=1h",
            "spring.threads.virtual.enabled=" + virtual,
            "patience=" + patience.toMillis());
    AtomicInteger runs = context.getBean(Job.class).runs();
    // Only virtual threads begin further runs beside the first one.
    Await.until("the job runs", () -> runs.get() >= (virtual ? 3 : 1));
    return context;
  }

  private static long keys(TestStore test, String prefix) {
    return Await.answer("a count", () -> test.client().range(Range.of(Keys.prefix(prefix))))
        .count();
  }
}
