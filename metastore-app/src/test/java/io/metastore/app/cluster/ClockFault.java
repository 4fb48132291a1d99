package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.FakeTime;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Faults of a member's wall clock. They need Debian's faketime. */
enum ClockFault implements FaultRun.Trouble {
  /**
   * The leader's clock jumps by hours, forward and back, and then stands still. It must have no
   * effect, because elections and leases use the monotonic clock, and the times of revisions follow
   * the majority.
   */
  CLOCK_JUMPS {
    @Override
    public Optional<String> impossible(ProcessCluster cluster) throws IOException {
      return FakeTime.library().isPresent()
          ? Optional.empty()
          : Optional.of(
              "a wall clock of one's own needs libfaketime (Debian: apt install faketime)");
    }

    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      ProcessCluster cluster = run.cluster();
      String member = run.follower();
      Path clock = cluster.data(member).resolveSibling("clock");
      cluster.kill(member);
      FakeTime.set(clock, "+0");
      cluster.launch(member, FakeTime.environment(clock));
      cluster.moveLeader(member);
      long lease = grant(cluster, member, TTL_SECONDS);
      for (int hours : List.of(2, -2)) {
        FakeTime.set(clock, "%+dh".formatted(hours));
        awaitClock(cluster, member, () -> Instant.now().plus(Duration.ofHours(hours)));
        load.awaitProgress(cluster.names(), 4);
        assertTrue(remaining(cluster, member, lease) > TTL_SECONDS / 2);
      }
      // The certificates must be valid at this time, or the member refuses new peer connections.
      Instant yesterday = Instant.now().minus(Duration.ofDays(1));
      FakeTime.set(clock, "%1$tF %1$tT".formatted(yesterday.atZone(ZoneOffset.UTC)));
      awaitClock(cluster, member, () -> yesterday);
      load.awaitProgress(cluster.names(), 4);
      long brief = grant(cluster, member, 1);
      cluster.await(
          "a lease ends while the clock stands", () -> remaining(cluster, member, brief) < 0);
      cluster.kill(member);
      cluster.launch(member);
    }
  };

  /** Less than the jumps, and much more than the fault takes. */
  private static final int TTL_SECONDS = 6000;

  /** Begin of a line of the log. The last one may not be complete yet. */
  private static final Pattern TIME = Pattern.compile("(?m)^(\\d{4}-\\d\\d-\\d\\dT\\S+Z) ");

  /** Causes log lines of a member and waits until one has the changed time. */
  private static void awaitClock(ProcessCluster cluster, String member, Supplier<Instant> time)
      throws Exception {
    String other = cluster.names().get(cluster.names().indexOf(member) == 0 ? 1 : 0);
    cluster.await(
        member + " has its clock set to " + time.get(),
        () -> {
          cluster.moveLeader(other);
          cluster.moveLeader(member);
          Instant last =
              TIME.matcher(cluster.process(member).errors())
                  .results()
                  .reduce((before, line) -> line)
                  .map(line -> Instant.parse(line.group(1)))
                  .orElse(Instant.EPOCH);
          Duration ahead = Duration.between(time.get(), last);
          return ahead.abs().compareTo(Duration.ofMinutes(1)) < 0;
        });
  }

  private static long grant(ProcessCluster cluster, String member, long seconds) {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    return Await.answer("a lease", () -> cluster.client(member).leases().leaseGrant(grant)).getID();
  }

  private static long remaining(ProcessCluster cluster, String member, long lease) {
    LeaseTimeToLiveRequest left = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    return Await.answer(
            "what is left of it", () -> cluster.client(member).leases().leaseTimeToLive(left))
        .getTTL();
  }
}
