package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.ConnectOptions;
import io.metastore.core.message.RangeRequest;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Calls to a server that never answers. */
final class RetryingCallTest {
  /** A thread that wakes from a wait for a future may run the future's other dependents. */
  @Test
  void answerHasNoDependentThatItsCallerCouldRun() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        GrpcPort port =
            new GrpcPort(ConnectOptions.to("http://127.0.0.1:" + silent.getLocalPort()))) {
      RangeRequest request = RangeRequest.getDefaultInstance();
      CompletableFuture<?> answer = port.call(Call.RANGE, request, Duration.ofHours(1));
      // The event loop begins the calls in their order.
      port.call(Call.RANGE, request, Duration.ofMillis(1)).handle((no, failure) -> "").join();
      assertFalse(answer.isDone());
      assertEquals(0, answer.getNumberOfDependents());
    }
  }
}
