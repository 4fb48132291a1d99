package io.metastore.raft.incarnation;

import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.KnownRun;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;

/**
 * Adds the runs of this member and of others to the record of an {@link Incarnation}. Stateless.
 */
final class Runs {
  /** A copy is recognised if it is not older than this many starts. */
  private static final int RUNS_MAX = 64;

  /** With this many known members, each new one displaces the removed member that started first. */
  private static final int KNOWN_MAX = 128;

  /** Random bits below the time in a number, so that two copies of a directory differ. */
  private static final int RANDOM_BITS = 20;

  private Runs() {}

  static IncarnationState withRun(IncarnationState before, long run) {
    List<Long> runs = new ArrayList<>(before.getRunsList());
    runs.add(run);
    IncarnationState.Builder after = before.toBuilder().clearRuns();
    if (runs.size() > RUNS_MAX) {
      runs.removeFirst();
      after.setRunsSince(runs.getFirst());
    }
    return after.addAllRuns(runs).build();
  }

  /** Returns the number of a run that begins now. It is above another one, whatever the clock. */
  static long next(long above) {
    long time = Math.max(System.currentTimeMillis(), (above >>> RANDOM_BITS) + 1);
    return time << RANDOM_BITS | ThreadLocalRandom.current().nextLong(1L << RANDOM_BITS);
  }

  static IncarnationState met(
      IncarnationState own, long member, IncarnationState other, LongPredicate removed) {
    Optional<KnownRun> before = States.known(own, member);
    if (other.getRunsCount() == 0 || before.filter(r -> States.hasMissed(other, r)).isPresent()) {
      return own;
    }
    KnownRun run =
        KnownRun.newBuilder()
            .setMember(member)
            .setIncarnation(other.getIncarnation())
            .setRun(
                Math.max(other.getRunsList().getLast(), before.map(KnownRun::getRun).orElse(0L)))
            .setReplaced(
                before
                    .filter(r -> r.getReplaced() || r.getIncarnation() != other.getIncarnation())
                    .isPresent())
            .build();
    List<KnownRun> known = new ArrayList<>(own.getKnownList());
    known.removeIf(earlier -> earlier.getMember() == member);
    if (before.isEmpty() && known.size() >= KNOWN_MAX) {
      known.stream()
          .filter(old -> removed.test(old.getMember()))
          .findFirst()
          .ifPresent(known::remove);
    }
    known.add(run);
    known.sort(Comparator.comparingLong(KnownRun::getRun).thenComparingLong(KnownRun::getMember));
    IncarnationState.Builder after = own.toBuilder().clearKnown().addAllKnown(known);
    if (own.getAdmitted()) {
      after.clearFounders();
      after.addAllFounders(States.union(own.getFoundersList(), other.getFoundersList()));
    }
    return after.build();
  }
}
