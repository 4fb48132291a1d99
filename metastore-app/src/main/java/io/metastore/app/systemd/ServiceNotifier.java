package io.metastore.app.systemd;

import com.google.protobuf.ByteString;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reporter of a member's state to the service manager that has started the process. Thread-safe.
 *
 * <p>The member is ready when it serves clients, as in etcd. Until then the timeout of the start is
 * extended, but not for ever if there is no leader. The watchdog is reset while the store answers a
 * local read. It does not depend on a leader, because a restart would not bring one.
 */
public final class ServiceNotifier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceNotifier.class);
  private static final Duration INTERVAL_MAX = Duration.ofSeconds(1);

  /** Longest time without a leader for which a start is extended. */
  private static final Duration LEADERLESS_MAX = Duration.ofMinutes(5);

  /** Resets of the watchdog in its time, so that one of them may be late or lost. */
  private static final int RESETS_PER_WATCHDOG = 3;

  /** Read that tests the store. The key need not exist. */
  private static final RangeRequest PROBE =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("health"))
          .setKeysOnly(true)
          .setSerializable(true)
          .build();

  private final Notifications notifications;
  private final boolean watchdog;
  private final Duration interval;
  private final Semaphore changes = new Semaphore(0);
  private final TaskScope scope = TaskScope.open("metastore-notify", ServiceNotifier::failed);

  private volatile @Nullable Node node;
  private volatile boolean ready; // never reset

  /** Last time at which the start had reason to go on. Only for the thread that reports. */
  private long progressNanos;

  /**
   * Creates a notifier that reports only when it is asked to.
   *
   * @param watchdog time after which the service manager ends a silent process; zero for never
   */
  ServiceNotifier(Notifications.Receiver receiver, Duration watchdog) {
    this.notifications = new Notifications(receiver);
    this.watchdog = watchdog.isPositive();
    Duration reset = watchdog.dividedBy(RESETS_PER_WATCHDOG);
    this.interval = this.watchdog && reset.compareTo(INTERVAL_MAX) < 0 ? reset : INTERVAL_MAX;
  }

  /** Begins to report to the service manager that the environment names, if it names one. */
  public static ServiceNotifier start(Map<String, String> environment) {
    String socket = environment.getOrDefault("NOTIFY_SOCKET", "");
    if (!socket.isEmpty()) {
      try {
        ServiceNotifier notifier =
            new ServiceNotifier(NotifySocket.of(socket), watchdog(environment));
        // A platform thread, so that busy carriers do not make the watchdog end the process.
        notifier.scope.forkPlatformRetrying("reports", notifier::run);
        return notifier;
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("socket", socket)
            .addKeyValue("reason", e.getMessage())
            .log("cannot notify the service manager, so its unit needs Type=exec");
      }
    }
    return new ServiceNotifier(message -> {}, Duration.ZERO);
  }

  /** Returns the time of the watchdog; zero if there is none, or it is for another process. */
  static Duration watchdog(Map<String, String> environment) {
    String own = Long.toString(ProcessHandle.current().pid());
    String micros = environment.getOrDefault("WATCHDOG_USEC", "");
    return micros.matches("[0-9]{1,15}")
            && environment.getOrDefault("WATCHDOG_PID", own).equals(own)
        ? Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(Long.parseLong(micros)))
        : Duration.ZERO;
  }

  /** Reports the state of a node from now on. Its ports for clients must be open. */
  public void listening(Node started) {
    node = started;
    var _ =
        started
            .ready()
            .thenRun(
                () -> {
                  ready = true;
                  changes.release();
                });
  }

  /** Reports that the server stops. The message has been sent when this returns. */
  public void stopping() {
    notifications.stopping();
  }

  private void run() throws InterruptedException {
    while (true) {
      report(System.nanoTime());
      var _ = changes.tryAcquire(interval.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Sends what is due. For one thread only. */
  void report(long nowNanos) throws InterruptedException {
    Node current = node;
    if (current == null) {
      progressNanos = nowNanos;
      notifications.starting("opening the data directory", true);
    } else if (ready) {
      notifications.ready(status(current));
    } else if (current.consensus().hasLeader()) {
      progressNanos = nowNanos;
      notifications.starting("catching up with the leader", true);
    } else {
      notifications.starting(
          "waiting for a majority of the members",
          nowNanos - progressNanos < LEADERLESS_MAX.toNanos());
    }
    if (watchdog && (current == null || answers(current))) {
      notifications.alive();
    }
  }

  private static String status(Node node) {
    ConsensusStatus status = node.consensus();
    Optional<String> disk = node.diskTrouble();
    if (disk.isPresent()) {
      return disk.get();
    }
    if (!status.hasLeader()) {
      return "no leader";
    }
    if (node.isReplica()) {
      return node.isFarBehind() ? "far behind the leader" : "serving as replica";
    }
    String follower = status.learner() ? "learner" : "follower";
    return "serving as " + (status.isLeader() ? "leader" : follower);
  }

  private boolean answers(Node current) throws InterruptedException {
    try {
      current.store().range(PROBE, interval).get(interval.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException e) {
      // A member refuses reads while it replaces its store. If its store fails, it ends by itself.
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  private static void failed(Throwable failure) {
    LOG.error("the service manager gets no further notifications", failure);
  }

  @Override
  public void close() {
    scope.close();
  }
}
