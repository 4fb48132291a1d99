package io.metastore.raft.maintenance;

import io.metastore.api.storage.StorageException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.Member;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.divergence.Divergence;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.divergence.HashSchedule;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.raft.ratis.snapshot.StoreRebuild;
import io.metastore.raft.snapshot.StoreReplacement;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guard against a store that differs from that of the majority (ADR 39). When it finds this
 * member's store to be wrong, clients no longer see it, and the member replaces it by a snapshot of
 * the leader's, or ends. A file in the data directory remembers this, also for the next start.
 *
 * <p>A store with damaged files serves until {@link DamageResponse} has a copy. If the damage stops
 * the member first, the next start replaces the store like a wrong one, see {@link DamageMark}.
 *
 * <p>Runs as one task.
 */
public final class StoreGuard {
  private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);

  private static final Duration HANDOVER_MAX = Duration.ofSeconds(1);
  private static final Duration STEP_INTERVAL = Duration.ofMillis(100);

  /** The comparison with other members, the response to damage, and the choice of a leader. */
  public record Checks(DivergenceCheck check, DamageResponse damage, Successors successors) {}

  private final String name;
  private final DivergenceOptions options;
  private final Path mark;
  private final GuardedMember parts;
  private final ClusterLog members;
  private final StoreReplacement replacement;

  private final HashSchedule schedule;
  private final DivergenceCheck check;
  private final DamageResponse damage;
  private final Successors successors;
  private final Consumer<Throwable> failed;

  /**
   * Creates the guard without starting it.
   *
   * @param dataDirectory directory of the member's data
   * @param failed receives the failure that must stop the node
   */
  public StoreGuard(
      String name,
      DivergenceOptions options,
      Path dataDirectory,
      GuardedMember parts,
      Checks checks,
      StoreReplacement replacement,
      Consumer<Throwable> failed) {
    this.name = name;
    this.options = options;
    this.mark = dataDirectory.resolve("wrong-store");
    this.parts = parts;
    this.members = new RatisMembership(parts.ratis());

    this.replacement = replacement;
    this.failed = failed;
    this.schedule =
        new HashSchedule(options, wallNanos(), parts.views().state().compactedRevision());
    this.check = checks.check();
    this.damage = checks.damage();
    this.successors = checks.successors();
    check.noteTerms(parts.views().state().appliedTerm(), 0);
  }

  /** Starts the task in a scope. */
  public void start(TaskScope scope) {
    // A platform thread: it reads tables from the engine.
    scope.forkPlatformRetrying("store-guard", this::run);
  }

  private void run() throws InterruptedException {
    boolean goesOn = true;
    if (Files.exists(mark)) {
      goesOn = handleWrongStore();
    } else if (parts.views().isDistrusted()) { // The start has found damage.
      damage.reportKnown();
      goesOn = rebuild();
    }
    while (goesOn) {
      StorageException found = damage.await(options.interval()).orElse(null);
      if (found != null && !options.rebuild() && damage.isDispensable()) {
        failed.accept(found);
        goesOn = false;
      } else if (found != null && options.rebuild() && damage.repair()) {
        replaced();
      } else if (check()) {
        goesOn = handleWrongStore();
      }
    }
  }

  /** Compares this member's store. Returns true if it is the wrong one. */
  private boolean check() {
    StoreState state = parts.views().state();
    boolean due = schedule.isDue(wallNanos(), state.compactedRevision());
    List<Member> all = members.configuration().members();
    check.noteTerms(state.appliedTerm(), parts.log().status().term());
    check.chooseRevision(state.revision(), due && all.size() > 1, parts.log().status().isLeader());
    return check.run(all, state.revision()).filter(this::report).isPresent();
  }

  private static long wallNanos() {
    return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
  }

  /** Reports a difference. Returns true if this member's store is the wrong one. */
  private boolean report(Divergence found) {
    LogLine.error(LOG)
        .asEvent()
        .addKeyValue("name", name)
        .addKeyValue("since", found.where())
        .addKeyValue("keyspaces", found.keyspaces())
        .log(
            found.wrongHere()
                ? "the store of this member differs from that of the majority"
                : "the stores of the members differ, and no majority shows which one is right");
    parts.metrics().storesDiffer();
    return found.wrongHere();
  }

  /** Keeps clients from the store, and replaces it. Returns false if the member ends instead. */
  private boolean handleWrongStore() throws InterruptedException {
    parts.views().distrust(true);
    parts.watches().distrusted();
    try {
      Files.writeString(mark, "The store of this member differs from that of the majority.\n");
      if (!options.rebuild()) {
        throw new StorageException(
            "the store differs from that of the majority; start with --on-corruption=rebuild to"
                + " replace it by a snapshot of the leader's");
      }
    } catch (IOException | RuntimeException | Error e) {
      failed.accept(e);
      return false;
    }
    return rebuild();
  }

  /** Replaces a store that clients no longer see. Returns false if the member ends instead. */
  private boolean rebuild() throws InterruptedException {
    try {
      while (parts.log().status().isLeader()) {
        requireReason();
        handOver();
        TaskScope.pause(STEP_INTERVAL.toNanos());
      }
      replacement.keepPresentStore();
      StoreRebuild rebuild = StoreRebuild.begin(parts.ratis().division());
      while (!step(rebuild, source().orElse(null))) {
        requireReason();
        TaskScope.pause(STEP_INTERVAL.toNanos());
      }
      replaced();
      Files.deleteIfExists(mark);
      Files.deleteIfExists(mark.resolveSibling(DamageMark.FILE));
      parts.views().distrust(false);

      return true;
    } catch (IOException | RuntimeException | Error e) {
      // The store is wrong, and a rebuild that is half done cannot begin again.
      failed.accept(e);
      return false;
    }
  }

  private void handOver() throws InterruptedException {
    Set<Long> fit = successors.ofWrongStore();
    parts
        .membership()
        .transferLeadership(HANDOVER_MAX, fit::contains, "this member repairs its store");
  }

  /** The last step writes to the disk, and the requests of other members must not wait for that. */
  private boolean step(StoreRebuild rebuild, @Nullable PeerAddress leader) throws IOException {
    return parts.ratis().peers().betweenRequests(() -> rebuild.step(leader));
  }

  /** Ends a rebuild after a false alarm, in which all members may be waiting for a copy. */
  private void requireReason() throws IOException {
    if (damage.hasPassed() && !Files.exists(mark)) {
      throw new IOException("the store is readable again, and the next start will use it");
    }
  }

  private void replaced() {
    check.storeReplaced();
    LogLine.info(LOG)
        .asEvent()
        .addKeyValue("name", name)
        .addKeyValue("revision", parts.views().state().revision())
        .addKeyValue("wrong-store", mark.resolveSibling(StoreFolders.REPLACED))
        .log("store rebuilt from the leader's");
  }

  /** Returns the address of the leader, after this member has given up the leadership. */
  private Optional<PeerAddress> source() throws InterruptedException {
    ConsensusStatus status = parts.log().status();
    if (status.isLeader()) {
      // A leader that applies no entries would hold up the whole cluster.
      handOver();
      return Optional.empty();
    }
    return status.hasLeader() ? parts.ratis().target(status.leaderId()) : Optional.empty();
  }
}
