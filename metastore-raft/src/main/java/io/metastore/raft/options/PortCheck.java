package io.metastore.raft.options;

import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/**
 * Check that a server can listen on an address.
 *
 * <p>A process that the JVM starts has a copy of all its sockets for the first milliseconds. So a
 * socket that listened can keep its port a little after it was closed. The check waits for that,
 * and its own socket never listens.
 *
 * <p>Stateless.
 */
public final class PortCheck {
  private static final int PAUSES_MAX = 100;
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** Pause between two attempts. */
  interface Pause {
    void take() throws InterruptedException, IOException;
  }

  private PortCheck() {}

  /**
   * Checks an address once.
   *
   * @throws IOException if a server cannot listen on it now
   */
  public static void requireFree(InetSocketAddress address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
    }
  }

  /**
   * Waits until an address is free, for about a second. An interrupt ends the wait and stays set.
   *
   * @throws IOException if a server cannot listen on it then
   */
  public static void awaitFree(InetSocketAddress address) throws IOException {
    awaitFree(address, () -> TaskScope.pause(PAUSE.toNanos()));
  }

  static void awaitFree(InetSocketAddress address, Pause pause) throws IOException {
    try {
      for (int i = 0; i < PAUSES_MAX; i++) {
        try {
          requireFree(address);
          return;
        } catch (BindException e) {
          pause.take();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    requireFree(address);
  }
}
