package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.command.StopSignals.StopSignal;
import io.metastore.tools.context.DurationText;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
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
final class LockCommand extends ConnectedCommand {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /** Longest time between SIGTERM and SIGKILL after the loss of the lock. */
  private static final Duration GRACE_MAX = Duration.ofSeconds(2);

  /** A lease reports its loss a tenth of the TTL early. The command gets half of that time. */
  private static final int GRACES_PER_TTL = 20;

  /** Variables that the start script changes. It saves the caller's values under a prefix. */
  private static final List<String> SAVED =
      List.of("LC_ALL", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  @Parameters(index = "0", paramLabel = "<name>", description = "Name of the lock.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "<command>",
      parameterConsumer = RemainingWords.class,
      description = "Command with its arguments. All flags behind its name are its own.")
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

  /** Consumer of the rest of the command line, whatever it looks like. */
  static final class RemainingWords implements IParameterConsumer {
    @Override
    // picocli chooses the type of the stack.
    @SuppressWarnings("JdkObsolete")
    public void consumeParameters(Stack<String> words, ArgSpec argument, CommandSpec command) {
      argument.setValue(new ArrayList<>(words.reversed()));
      words.clear();
    }
  }

  @Override
  String permission() {
    return Remedies.keys("readwrite", Bytes.of(name + "/"), true);
  }

  @Override
  int run(Metastore store) throws IOException {
    Duration wait = patience == null ? null : DurationText.parse("--wait", patience);
    Lock lock = store.lock(name);
    // Closing the lease releases the lock, or leaves its queue.
    try (StopSignals signals = StopSignals.open()) {
      try (Lease lease = store.lease(Notation.ttl("--ttl", ttl))) {
        try {
          Lock.Held held =
              wait == null
                  ? lock.acquire(lease)
                  : lock.tryAcquire(lease, wait)
                      .orElseThrow(() -> conflict("another client holds the lock " + name));
          return command.isEmpty() ? hold(held) : run(held, grace(lease.ttl()), signals);
        } finally {
          // An interrupt would keep the lease from being revoked.
          signals.stopInterrupting();
        }
      } catch (InterruptedException e) {
        return signals.poll().map(StopSignal::exitCode).orElse(ExitCodes.FAILED);
      } catch (MetastoreException e) {
        return signals.poll().orElseThrow(() -> e).exitCode();
      }
    }
  }

  /** Returns the time between SIGTERM and SIGKILL, which ends before the lease can. */
  static Duration grace(Duration ttl) {
    Duration share = ttl.dividedBy(GRACES_PER_TTL);
    return share.compareTo(GRACE_MAX) < 0 ? share : GRACE_MAX;
  }

  private int hold(Lock.Held held) throws InterruptedException {
    out()
        .result(
            new OutputRow().with("key", held.key()).with("revision", held.revision()),
            SafeText.key(held.key()));
    out().flush();
    boolean lost = false;
    while (!lost) {
      lost = held.awaitLost(Duration.ofDays(1));
    }
    throw conflict("the lock " + name + " is lost");
  }

  private int run(Lock.Held held, Duration grace, StopSignals signals)
      throws IOException, InterruptedException {
    signals.stopInterrupting();
    Optional<StopSignal> early = signals.poll();
    if (early.isPresent()) {
      return early.get().exitCode();
    }
    if (!held.isHeld()) {
      throw conflict("the lock " + name + " is lost; the command was not started");
    }
    try (SupervisedJob job = SupervisedJob.start(prepare(held), Path.of("/bin/sh"))) {
      do {
        if (held.awaitLost(CHECK_INTERVAL)) {
          job.terminate(grace);
          throw conflict("the lock " + name + " is lost; the command was stopped");
        }
        signals.poll().ifPresent(job::pass);
      } while (!job.pollEnd());
      if (!held.isHeld()) {
        throw conflict("the lock " + name + " may have been lost before the command ended");
      }
      return job.exitCode();
    }
  }

  private static CommandFailure conflict(String message) {
    return new CommandFailure(ExitCodes.CONFLICT, message);
  }

  private ProcessBuilder prepare(Lock.Held held) {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    Map<String, String> variables = builder.environment();
    // etcdctl's names.
    variables.put("ETCD_LOCK_KEY", held.key().utf8());
    variables.put("ETCD_LOCK_REV", Long.toString(held.revision()));
    for (String variable : SAVED) {
      String value = variables.remove("METASTORE_CALLERS_" + variable);
      if (value != null) {
        variables.put(variable, value);
        variables.remove(variable, "");
      }
    }
    return builder;
  }
}
