package io.metastore.raft.options;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

// A process that one test starts keeps the ports of all others for a moment.
@Isolated
final class PortCheckTest {
  private static final int PROCESSES = 200;

  private final InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());

  private ServerSocket listen() throws IOException {
    return new ServerSocket(address.getPort(), 1, address.getAddress());
  }

  @Test
  void aPortThatIsGivenUpDuringTheWaitIsFree() throws IOException {
    try (ServerSocket taken = listen()) {
      PortCheck.awaitFree(address, taken::close);
      assertTrue(taken.isClosed());
    }
  }

  @Test
  void aPortThatStaysInUseIsRefused() throws IOException {
    try (ServerSocket taken = listen()) {
      assertThrows(BindException.class, () -> PortCheck.awaitFree(address, () -> {}));
      assertTrue(taken.isBound());
    }
  }

  @Test
  void anInterruptStaysSet() throws IOException {
    try (ServerSocket taken = listen()) {
      Thread.currentThread().interrupt();
      assertThrows(BindException.class, () -> PortCheck.awaitFree(address));
      assertTrue(Thread.interrupted());
      assertTrue(taken.isBound());
    }
  }

  @Test
  void aServerListensAfterTheCheckWhileTheProgramStartsProcesses() throws Exception {
    FutureTask<Void> starts =
        new FutureTask<>(
            () -> {
              for (int i = 0; i < PROCESSES; i++) {
                new ProcessBuilder("true").start().waitFor();
              }
              return null;
            });
    Thread.ofPlatform().daemon().start(starts);
    while (!starts.isDone()) {
      PortCheck.awaitFree(address);
      listen().close();
    }
    starts.get();
  }
}
