package io.metastore.spring.deployment;

import io.metastore.api.ClusterMember;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Status;
import io.metastore.spring.MetastoreAutoConfiguration;
import io.metastore.spring.lock.FencedLock;
import io.metastore.spring.lock.MetastoreLockRegistry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Application with a writer, a lock and a scheduled job. It prints what they achieve as {@link
 * ProgramEvent}s. For each byte of its input, it prints the written keys.
 */
@EnableScheduling
@ImportAutoConfiguration({MetastoreAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
class DeployedProgram {
  private static final String WRITTEN = "/written/";
  private static final Duration HOLD = Duration.ofMillis(100);

  private interface Work {
    void run(long beganNanos) throws IOException, InterruptedException;
  }

  private final Metastore store;
  private final MetastoreLockRegistry locks;
  private final LockProvider jobs;
  private final Environment environment;

  DeployedProgram(
      Metastore store, MetastoreLockRegistry locks, LockProvider jobs, Environment environment) {
    this.environment = environment;
    this.store = store;
    this.locks = locks;
    this.jobs = jobs;
  }

  public static void main(String[] arguments) throws IOException {
    try (var context = SpringApplication.run(DeployedProgram.class, arguments)) {
      while (System.in.read() >= 0) {
        List<KeyValue> all =
            context.getBean(Metastore.class).range(Range.of(Keys.prefix(WRITTEN))).entries();
        String keys = String.join(",", all.stream().map(KeyValue::keyText).toList());
        ProgramEvent.print("keys", System.nanoTime(), keys);
      }
    }
  }

  @EventListener
  void readinessChanged(AvailabilityChangeEvent<ReadinessState> change) {
    if (change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
      ProgramEvent.print("ready", System.nanoTime(), "");
    }
  }

  @Scheduled(fixedDelay = 100)
  void write() {
    attempt(
        began -> {
          String key = WRITTEN + UUID.randomUUID();
          store.put(key, "");
          ProgramEvent.print("wrote", began, key);
        });
  }

  @Scheduled(fixedDelay = 700)
  void lock() {
    attempt(
        began -> {
          FencedLock lock = locks.obtain("lock");
          if (lock.tryLock(1, TimeUnit.SECONDS)) {
            try {
              hold("lock", lock.fencingToken());
            } finally {
              lock.unlock();
            }
          }
        });
  }

  @Scheduled(cron = "* * * * * *")
  void job() {
    attempt(
        began -> {
          Optional<SimpleLock> lock =
              jobs.lock(
                  new LockConfiguration(
                      Instant.now(), "job", Duration.ofSeconds(15), Duration.ZERO));
          if (lock.isPresent()) {
            hold("job", System.nanoTime());
            lock.get().unlock();
            store.put("/config/application/last-job", Long.toString(began));
          }
        });
  }

  @Scheduled(fixedDelay = 500)
  void look() {
    attempt(
        began -> {
          List<ClusterMember> all = store.admin().members();
          List<Long> voters =
              all.stream().filter(member -> !member.learner()).map(ClusterMember::id).toList();
          Status status = store.status();
          long id = status.member().id();
          String role = voters.contains(id) ? "follower" : "learner";
          ProgramEvent.print("role", began, status.raft().leaderId() == id ? "leader" : role);
          ProgramEvent.print("imported", began, environment.getProperty("last-job", "0"));
          ProgramEvent.print("voters", began, voters.size() + " of " + all.size());
        });
  }

  /** A file that all instances share shows a second holder, and a token that has not grown. */
  private static void hold(String name, long token) throws IOException {
    long began = System.nanoTime();
    try (RandomAccessFile file = new RandomAccessFile(name, "rw");
        FileLock alone = file.getChannel().tryLock()) {
      if (alone == null || (file.length() >= Long.BYTES && file.readLong() >= token)) {
        ProgramEvent.print("conflict", began, name + " " + token);
      }
      file.seek(0);
      file.writeLong(token);
      LockSupport.parkNanos(HOLD.toNanos());
    }
    ProgramEvent.print(name, began, "");
  }

  private static void attempt(Work work) {
    long began = System.nanoTime();
    try {
      work.run(began);
    } catch (IOException | InterruptedException | RuntimeException e) {
      ProgramEvent.print("failed", began, e + " at " + List.of(e.getStackTrace()));
    }
  }
}
