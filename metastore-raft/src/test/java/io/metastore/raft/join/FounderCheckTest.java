package io.metastore.raft.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.Member;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.transport.Greeting;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Founder 1 has lost its directory. The address of each founder is its id. */
@Timeout(60)
class FounderCheckTest {
  private static final long DERIVED = 10;
  private static final long RESTORED = 20;
  private static final DataDirectory.Identity OWN =
      new DataDirectory.Identity(
          DERIVED, 1, "n1", "memory", Map.of(1L, "1", 2L, "2", 3L, "3"), false);

  @Test
  void founderThatWasDownAtTheStartIsAskedWhenItReturns() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    FounderCheck search =
        new FounderCheck(
            OWN,
            (address, timeout) -> {
              if (address.equals("2") && calls.incrementAndGet() < 3) {
                throw new IOException("connection refused");
              }
              return greeting(RESTORED, address);
            },
            (address, timeout) -> {
              if (address.equals("3")) {
                throw new IOException("no leader");
              }
              return restored(true, 1);
            });

    assertEquals(RESTORED, search.identity(false).clusterId());
  }

  @Test
  void partialListWithoutThisMemberDecidesNothing() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    FounderCheck search =
        new FounderCheck(
            OWN,
            (address, timeout) -> greeting(RESTORED, address),
            (address, timeout) ->
                calls.incrementAndGet() <= 4 ? restored(true, 3) : restored(false, 1, 2, 3));

    assertEquals(RESTORED, search.identity(false).clusterId());
  }

  @Test
  void founderThatHasNoDataEitherIsNotAsked() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    FounderCheck search =
        new FounderCheck(
            OWN,
            (address, timeout) -> greeting(address.equals("2") ? DERIVED : RESTORED, address),
            (address, timeout) -> {
              if (address.equals("2")) {
                return new RunningCluster(DERIVED, restored(false, 1, 2, 3).members(), false);
              }
              if (calls.incrementAndGet() < 3) {
                throw new IOException("no leader");
              }
              return restored(false, 1, 2, 3);
            });

    assertEquals(RESTORED, search.identity(false).clusterId());
  }

  @Test
  void clusterWithoutThisMemberIsNotJoined() throws Exception {
    FounderCheck search =
        new FounderCheck(
            OWN,
            (address, timeout) -> greeting(RESTORED, address),
            (address, timeout) -> restored(false, 2, 3));

    assertEquals(OWN, search.identity(false));
  }

  private static Greeting greeting(long cluster, String address) {
    return new Greeting(cluster, Long.parseLong(address));
  }

  private static RunningCluster restored(boolean partial, long... members) {
    return new RunningCluster(
        RESTORED,
        Arrays.stream(members).mapToObj(id -> Member.newBuilder().setID(id).build()).toList(),
        partial);
  }
}
