package io.metastore.raft.autopilot;

import io.metastore.core.message.InstanceState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * Agreement of new instances on the one that founds the cluster. The others then join it.
 *
 * <p>The instance with the lowest name <em>claims</em> the founding in its next survey. Whoever is
 * asked remembers the claim until a later round withdraws it. The claimant founds if nobody in that
 * survey knows another claim. So of two claimants that ask a common instance, at most one founds.
 *
 * <p>Thread-safe; one thread takes the surveys.
 */
final class Founding {
  private final InstanceState self;
  private final int founders;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below. The latest state of each instance, by its name.
  private final Map<String, InstanceState> heard = new HashMap<>();
  private long round;
  private boolean claims;

  /**
   * Creates the part of one instance.
   *
   * @param self has its name, and its ids if it has the data of a removed member
   */
  Founding(InstanceState self, int founders) {
    this.self = self;
    this.founders = founders;
  }

  /** Records the state of an instance. Returns the state of this one afterwards. */
  InstanceState.Builder exchange(InstanceState other) {
    lock.lock();
    try {
      heard.merge(
          other.getName(),
          other,
          (old, now) ->
              Survey.hasData(now) || (!Survey.hasData(old) && now.getRound() > old.getRound())
                  ? now
                  : old);
      return state();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the state of this instance, for a question or an answer. */
  InstanceState.Builder state() {
    lock.lock();
    try {
      InstanceState.Builder state = self.toBuilder().setRound(round);
      if (claims) {
        state.addClaimants(self.getName());
      }
      heard.values().stream()
          .filter(other -> other.getClaimantsList().contains(other.getName()))
          .map(InstanceState::getName)
          .filter(name -> !name.equals(self.getName()))
          .forEach(state::addClaimants);
      return state.setKnowsCluster(
          Survey.hasData(self) || heard.values().stream().anyMatch(Survey::hasData));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends a round, whose survey has asked with the present {@link #state}.
   *
   * @return why this instance must wait; empty if it founds the cluster
   */
  Optional<String> conclude(Survey found) {
    lock.lock();
    try {
      found.states().forEach(this::exchange);
      Optional<String> obstacle = obstacle(found);
      if (obstacle.isEmpty() && claims) {
        return obstacle;
      }
      claims = obstacle.isEmpty();
      round++;
      return obstacle.or(() -> Optional.of("it is about to found the cluster"));
    } finally {
      lock.unlock();
    }
  }

  private Optional<String> obstacle(Survey found) {
    List<InstanceState> all = Stream.concat(Stream.of(state().build()), found.states()).toList();
    List<String> names = all.stream().map(InstanceState::getName).distinct().sorted().toList();
    if (all.stream().anyMatch(InstanceState::getKnowsCluster)) {
      return Optional.of(QuorumRecovery.advice(all));
    }
    if (!found.unclear().isEmpty()) {
      return Optional.of("a cluster may run at " + found.unclear() + ", so none is founded");
    }
    if (names.size() < founders) {
      return Optional.of(
          "%d of the %d instances that found a cluster have met".formatted(names.size(), founders));
    }
    return Stream.concat(
            all.stream().flatMap(instance -> instance.getClaimantsList().stream()),
            Stream.of(names.getFirst()))
        .filter(name -> !name.equals(self.getName()))
        .findFirst()
        .map(name -> "instance " + name + " is to found the cluster");
  }
}
