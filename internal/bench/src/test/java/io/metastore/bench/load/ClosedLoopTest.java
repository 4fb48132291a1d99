package io.metastore.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.bench.client.EtcdMethod;
import io.metastore.bench.client.Requester;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ClosedLoopTest {
  /** Empty requests, for which every answer is right. */
  private static final class EmptyRequests extends Workload {
    EmptyRequests() {
      super(EtcdMethod.PUT);
    }

    @Override
    byte[] request(long number) {
      return new byte[0];
    }

    @Override
    Optional<String> error(long number, byte[] response) {
      return Optional.empty();
    }
  }

  @Test
  void aRunWhoseTimeIsOverWhenItBeginsSendsOneRequest() throws Exception {
    Limits over = new Limits(Long.MAX_VALUE, Duration.ZERO, Limits.UNPACED, Limits.UNLIMITED);
    Requester echo = (method, message, reply) -> reply.onMessage(message);
    Progress unseen = new Progress("put", new PrintWriter(Writer.nullWriter()), false);

    Measurements measured = new ClosedLoop(new EmptyRequests(), over, List.of(echo), 2).run(unseen);

    assertEquals(1, measured.succeeded());
  }
}
