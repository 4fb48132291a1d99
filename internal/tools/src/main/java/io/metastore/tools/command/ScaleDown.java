package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.api.StatusReport;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.task.TaskScope;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Removal of the voters and learners that are not named (ADR 61). Belongs to one thread. */
final class ScaleDown {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration JOIN_MAX = Duration.ofSeconds(2);

  private final Metastore store;
  private final List<ClusterMember> kept = new ArrayList<>();
  private final List<ClusterMember> surplus = new ArrayList<>();

  private ScaleDown(Metastore store) {
    this.store = store;
  }

  /**
   * Sorts the present members.
   *
   * @throws CommandFailure if a member would be removed although a name is unknown, and so may be a
   *     mistake for that member's
   */
  static ScaleDown of(Metastore store, List<String> names) {
    ScaleDown plan = new ScaleDown(store);
    for (ClusterMember member : plan.members()) {
      boolean named = !member.name().isEmpty() && names.contains(member.name());
      (named ? plan.kept : plan.surplus).add(member);
    }
    for (String name : names) {
      if (!plan.surplus.isEmpty() && plan.kept.stream().noneMatch(one -> one.name().equals(name))) {
        throw new CommandFailure(
            ExitCodes.NOT_FOUND,
            "there is no member " + name + ", so none is removed: see `metastore member list`");
      }
    }
    return plan;
  }

  /**
   * Adds the members that have joined to the surplus. It pauses first, because a member that waits
   * may take the place of a removed one.
   *
   * @param endpoint id of a member that answered before the removals
   * @return false if there is no answer, and that member was removed
   * @throws CommandFailure if the members that stay are not the same, or do not answer in time
   */
  boolean findLateJoiners(long endpoint, Duration patience) throws InterruptedException {
    TaskScope.pause(JOIN_MAX.toNanos());
    long begun = System.nanoTime();
    while (true) {
      try {
        sortAgain(members());
        return true;
      } catch (MetastoreException e) {
        if (!isKept(endpoint)) {
          return false;
        }
        if (System.nanoTime() - begun >= patience.toNanos()) {
          throw unchecked(ClusterFailures.reason(e));
        }
      }
      TaskScope.pause(PAUSE.toNanos());
    }
  }

  private List<ClusterMember> members() {
    return store.admin().members().stream().filter(member -> !member.replica()).toList();
  }

  /** Compares ids, because an endpoint may belong to another cluster with the same names. */
  private void sortAgain(List<ClusterMember> members) {
    List<ClusterMember> others = members.stream().filter(one -> !isKept(one.id())).toList();
    if (members.size() - others.size() != kept.size()) {
      throw unchecked("the members that stay have changed");
    }
    surplus.addAll(others);
  }

  private boolean isKept(long id) {
    return kept.stream().anyMatch(member -> member.id() == id);
  }

  private static CommandFailure unchecked(String reason) {
    return new CommandFailure(
        ExitCodes.FAILED,
        reason
            + "; members that have joined meanwhile are not removed. See `metastore member list`, and try again");
  }

  /** Returns the names of the members that are still to be removed. */
  List<String> surplus() {
    return surplus.stream().map(ClusterHealth::name).sorted().toList();
  }

  /**
   * Removes one member, as soon as each that stays is a voter with all entries from before this
   * call.
   *
   * @return the name of the removed member
   * @throws CommandFailure if that does not happen in time
   */
  String removeNext(Duration patience) throws InterruptedException {
    long begun = System.nanoTime();
    long index = 0;
    while (true) {
      Optional<String> obstacle;
      try {
        if (index == 0) {
          // A linearizable call first, so that the index covers all acknowledged writes.
          var _ = store.admin().members();
          index = store.status().raft().appliedIndex();
        }
        Map<ClusterMember, StatusReport> reports = store.admin().memberStatuses();
        obstacle = obstacle(reports, index);
        if (obstacle.isEmpty()) {
          return remove(next(reports));
        }
      } catch (MetastoreException e) {
        if (e instanceof RefusedException && e.code() != ErrorCode.UNHEALTHY) {
          throw e;
        }
        obstacle = Optional.of(ClusterFailures.reason(e));
      }
      if (System.nanoTime() - begun >= patience.toNanos()) {
        throw new CommandFailure(
            ExitCodes.FAILED,
            "%s; still to be removed: %s. See `metastore status`, and try again"
                .formatted(obstacle.get(), String.join(", ", surplus())));
      }
      TaskScope.pause(PAUSE.toNanos());
    }
  }

  private Optional<String> obstacle(Map<ClusterMember, StatusReport> reports, long index) {
    for (ClusterMember member : kept) {
      if (!(report(reports, member).orElse(null) instanceof StatusReport.Answered answered)) {
        return Optional.of(member.name() + " does not answer");
      }
      if (reports.keySet().stream().anyMatch(now -> now.id() == member.id() && now.learner())) {
        return Optional.of(member.name() + " is a learner");
      }
      if (answered.status().raft().leaderId() == 0
          || answered.status().raft().appliedIndex() < index) {
        return Optional.of(member.name() + " has not caught up with a leader");
      }
    }
    return Optional.empty();
  }

  /** Prefers a member that is down, because the others may be needed for a majority until then. */
  private ClusterMember next(Map<ClusterMember, StatusReport> reports) {
    return surplus.stream()
        .min(
            Comparator.comparing(
                member -> report(reports, member).orElse(null) instanceof StatusReport.Answered))
        .orElseThrow();
  }

  private static Optional<StatusReport> report(
      Map<ClusterMember, StatusReport> reports, ClusterMember member) {
    return reports.entrySet().stream()
        .filter(entry -> entry.getKey().id() == member.id())
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private String remove(ClusterMember member) {
    try {
      store.admin().removeMember(member.id());
    } catch (RefusedException e) {
      // An earlier attempt may have succeeded without an answer.
      if (e.code() != ErrorCode.MEMBER_NOT_FOUND) {
        throw e;
      }
    }
    surplus.remove(member);
    return ClusterHealth.name(member);
  }
}
