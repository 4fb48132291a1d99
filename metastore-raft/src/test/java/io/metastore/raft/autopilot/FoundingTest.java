package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.raft.autopilot.StartPolicy.Action;
import io.metastore.testkit.storage.Seed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Instances start and ask each other in a random order, and old questions arrive again. */
final class FoundingTest {
  private final Random random = Seed.random("FoundingTest");

  private static final class Waiter {
    final Founding founding;
    final Deque<Waiter> unasked = new ArrayDeque<>();
    final Map<String, InstanceState> answers = new HashMap<>();
    final List<InstanceState> questions = new ArrayList<>();
    // Its port refuses connections from then on, as long as it opens its store.
    boolean founded;

    Waiter(String name) {
      founding =
          new Founding(
              InstanceState.newBuilder().setName(name).build(),
              AutoCluster.of("test", List.of("peers:1")).withFounders(2));
    }
  }

  @Test
  void exactlyOneInstanceFounds() {
    for (int run = 0; run < 100; run++) {
      List<Waiter> started = new ArrayList<>();
      for (int step = 0; step < 400; step++) {
        if (started.size() < 2 || (started.size() < 6 && random.nextInt(10) == 0)) {
          started.add(new Waiter("n" + random.nextLong()));
        }
        Waiter one = any(started);
        if (!one.founded) {
          step(one, started);
        }
      }
      assertEquals(1, started.stream().filter(one -> one.founded).count(), "run " + run);
    }
  }

  @Test
  void anInstanceThatRestoresAnArchiveClaimsOnlyAfterwards() {
    Founding restoring = new Waiter("a").founding;
    Founding other = new Waiter("b").founding;
    var found = new Survey(Map.of("b", other.state().build()), Map.of(), List.of());
    assertEquals(Action.CLAIM, restoring.conclude(found, Duration.ZERO, false).decide().action());
    InstanceState before = restoring.state().build();
    assertEquals(List.of(), other.exchange(before).getClaimantsList());
    other.exchange(before.toBuilder().setRestored("hash").setRound(0).addClaimants("a").build());
    assertEquals(List.of("a"), other.exchange(before).getClaimantsList());
  }

  private void step(Waiter one, List<Waiter> started) {
    Waiter other = one.unasked.poll();
    if (other == null) {
      one.founded =
          one.founding
                  .conclude(new Survey(one.answers, Map.of(), List.of()), Duration.ZERO)
                  .decide()
                  .action()
              == Action.FOUND;
      one.answers.clear();
      one.questions.add(one.founding.state().build());
      started.stream().filter(each -> !each.equals(one)).forEach(one.unasked::add);
    } else if (!other.founded) {
      InstanceState answer = other.founding.exchange(one.questions.getLast()).build();
      one.answers.put(answer.getName(), answer);
      other.founding.exchange(any(one.questions));
    }
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
