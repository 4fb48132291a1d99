package io.metastore.app.systemd;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages of the protocol. Thread-safe. A state is sent until that has succeeded once, and none
 * follows {@code STOPPING=1}.
 */
final class Notifications {
  /** Receiver of messages. */
  @FunctionalInterface
  interface Receiver {
    /** Sends a message without waiting. */
    void send(String message) throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);

  /** Time that each extension gives a start. It outlasts a pause of the whole process. */
  private static final long EXTENSION_MICROS = 60_000_000;

  private final Receiver receiver;
  private final Object lock = new Object();

  // All guarded by the lock.
  private String sentStatus = "";
  private boolean sentReady;
  private boolean stopping;
  private boolean failing;

  Notifications(Receiver receiver) {
    this.receiver = receiver;
  }

  /**
   * Reports a start that goes on.
   *
   * @param extend true if the service manager must not give the start up yet
   */
  void starting(String status, boolean extend) {
    synchronized (lock) {
      if (!stopping) {
        send(extend ? "EXTEND_TIMEOUT_USEC=" + EXTENSION_MICROS + "\n" : "", status);
      }
    }
  }

  /** Reports that the member has been ready, and its status now. */
  void ready(String status) {
    synchronized (lock) {
      if (!stopping) {
        sentReady |= send(sentReady ? "" : "READY=1\n", status);
      }
    }
  }

  /** Resets the watchdog. */
  void alive() {
    synchronized (lock) {
      send("WATCHDOG=1\n", sentStatus);
    }
  }

  /** Reports the begin of the stop. */
  void stopping() {
    synchronized (lock) {
      if (!stopping) {
        stopping = true;
        send("STOPPING=1\n", "stopping");
      }
    }
  }

  /** Sends lines, and the status if it is new. Returns false if that has failed. */
  private boolean send(String lines, String status) {
    String message =
        status.equals(sentStatus) ? lines : lines + "STATUS=" + status.replace('\n', ' ') + "\n";
    if (message.isEmpty()) {
      return true;
    }
    try {
      receiver.send(message);
      sentStatus = status;
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log("cannot notify the service manager at NOTIFY_SOCKET, trying again");
      }
      failing = true;
    }
    return !failing;
  }
}
