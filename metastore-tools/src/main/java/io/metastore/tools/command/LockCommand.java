package io.metastore.tools.command;

import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.TaskScope;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.context.DurationText;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore lock}. */
@Command(
    name = "lock",
    description = {
      "Run a command while holding a lock.",
      "The exit code is the command's. If the lock is lost, the command is stopped. Without a"
          + " command, the lock is held until this program is stopped."
    })
final class LockCommand extends ClientCommand {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /** Time for the command to end after SIGTERM. Another client may hold the lock meanwhile. */
  private static final Duration STOP_TIME = Duration.ofSeconds(2);

  private static final Duration RELEASE_TIME = Duration.ofSeconds(10);

  /** Variable in which the start script saves the caller's {@code LC_ALL}. */
  private static final String CALLERS_LOCALE = "METASTORE_CALLERS_LC_ALL";

  @Parameters(index = "0", paramLabel = "<name>", description = "Name of the lock.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "<command>",
      description = "Command with its arguments, after --.")
  private List<String> command = new ArrayList<>();

  @Option(
      names = "--ttl",
      paramLabel = "<duration>",
      description = "Time until the lock is free if this program dies. Default: 10s")
  private String ttl = "10s";

  @Option(
      names = "--wait",
      paramLabel = "<duration>",
      description = "Give up after this time; 0 if the lock is taken. Default: never.")
  private @Nullable String patience;

  private volatile boolean signalled;

  @Override
  public Integer call() throws IOException {
    return connected(this::lockUntilSignal);
  }

  private int lockUntilSignal(Metastore store) throws IOException {
    Thread main = Thread.currentThread();
    CountDownLatch released = new CountDownLatch(1);
    // The thread of a shutdown hook, which the JVM starts. It lets this thread clean up.
    Thread hook = Thread.ofPlatform().unstarted(() -> stop(main, released));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return lock(store);
    } finally {
      released.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The hook runs, and the signal decides the exit code.
      }
    }
  }

  private void stop(Thread main, CountDownLatch released) {
    signalled = true;
    main.interrupt();
    try {
      boolean unused = released.await(RELEASE_TIME.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private int lock(Metastore store) throws IOException {
    Duration wait = patience == null ? null : DurationText.parse("--wait", patience);
    Lock lock = store.lock(name);
    // Closing the lease releases the lock, or leaves its queue.
    try (Lease lease = store.lease(Notation.ttl("--ttl", ttl))) {
      try {
        Optional<Lock.Held> held =
            wait == null ? Optional.of(lock.acquire(lease)) : lock.tryAcquire(lease, wait);
        return hold(
            held.orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCodes.CONFLICT, "another client holds the lock " + name)));
      } catch (InterruptedException e) {
        return ExitCodes.FAILED;
      } catch (MetastoreException e) {
        if (signalled) {
          return ExitCodes.FAILED;
        }
        throw e;
      } finally {
        // The interrupt has done its work, and would keep the lease from being revoked.
        boolean unused = Thread.interrupted();
      }
    }
  }

  private int hold(Lock.Held held) throws IOException, InterruptedException {
    if (command.isEmpty()) {
      out()
          .result(
              new OutputRow().with("key", held.key()).with("revision", held.revision()),
              SafeText.key(held.key()));
      out().flush();
      boolean lost = false;
      while (!lost) {
        lost = held.awaitLost(Duration.ofDays(1));
      }
      throw new CommandFailure(ExitCodes.CONFLICT, "the lock " + name + " is lost");
    }
    Process process = start(held);
    try {
      while (process.isAlive()) {
        if (held.awaitLost(CHECK_INTERVAL)) {
          throw new CommandFailure(
              ExitCodes.CONFLICT, "the lock " + name + " is lost; the command was stopped");
        }
      }
    } finally {
      end(process);
    }
    if (!held.isHeld()) {
      throw new CommandFailure(
          ExitCodes.CONFLICT, "the lock " + name + " may have been lost before the command ended");
    }
    return process.exitValue();
  }

  private Process start(Lock.Held held) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    Map<String, String> variables = builder.environment();
    // etcdctl's names.
    variables.put("ETCD_LOCK_KEY", held.key().utf8());
    variables.put("ETCD_LOCK_REV", Long.toString(held.revision()));
    String locale = variables.remove(CALLERS_LOCALE);
    if (locale != null) {
      variables.put("LC_ALL", locale);
      variables.remove("LC_ALL", "");
    }
    return builder.start();
  }

  /** Stops a process that still runs, and its descendants. */
  private static void end(Process process) {
    if (!process.isAlive()) {
      return;
    }
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    all.forEach(ProcessHandle::destroy);
    long deadline = System.nanoTime() + STOP_TIME.toNanos();
    try {
      while (all.stream().anyMatch(ProcessHandle::isAlive) && System.nanoTime() - deadline < 0) {
        TaskScope.pause(CHECK_INTERVAL.toNanos());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    List<ProcessHandle> later =
        all.stream().filter(ProcessHandle::isAlive).flatMap(ProcessHandle::descendants).toList();
    Stream.concat(all.stream(), later.stream()).forEach(ProcessHandle::destroyForcibly);
  }
}
