package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.raft.autopilot.StartPolicy.Action;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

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
  /** An instance that has restored an archive counts its rounds anew. */
  private static final Comparator<InstanceState> LATER =
      Comparator.comparing(StartPolicy::isRestored).thenComparingLong(InstanceState::getRound);

  private final InstanceState self;
  private final AutoCluster settings;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the next two fields. The latest state of each instance, by its name.
  private final Map<String, InstanceState> heard = new HashMap<>();
  private long round;
  private boolean claims;
  // Belongs to the thread that takes the surveys.
  private boolean superseded;

  /**
   * Creates the part of one instance.
   *
   * @param self has its name, and says what its directory holds
   */
  Founding(InstanceState self, AutoCluster settings) {
    this.self = self;
    this.settings = settings;
  }

  /** Records that the archive shows the instance's cluster as replaced. */
  void supersede() {
    superseded = true;
  }

  /** Records the state of an instance. Returns the state of this one afterwards. */
  InstanceState.Builder exchange(InstanceState other) {
    lock.lock();
    try {
      heard.merge(
          other.getName(),
          other,
          (old, now) ->
              Survey.hasData(now)
                      || ((!Survey.hasData(old) || old.getNewcomer())
                          && LATER.compare(now, old) > 0)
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
          self.getKnowsCluster()
              || heard.values().stream()
                  .anyMatch(one -> Survey.hasData(one) || StartPolicy.isRestored(one)));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Ends a round, whose survey has asked with the present {@link #state}.
   *
   * @param waited time since the instance's start
   */
  StartPolicy conclude(Survey found, Duration waited) {
    return conclude(found, waited, true);
  }

  /** Ends a round. Without {@code mayClaim}, the others do not learn of a decision to claim. */
  StartPolicy conclude(Survey found, Duration waited, boolean mayClaim) {
    lock.lock();
    try {
      found.states().forEach(this::exchange);
      superseded |= found.supersedes(self.getCluster());
      var policy = new StartPolicy(state().build(), superseded, waited, settings, found);
      Action action = policy.decide().action();
      if (action != Action.FOUND) {
        claims = mayClaim && action == Action.CLAIM;
        round++;
      }
      return policy;
    } finally {
      lock.unlock();
    }
  }
}
