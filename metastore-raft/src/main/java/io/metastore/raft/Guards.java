package io.metastore.raft;

import io.metastore.core.apply.PublishedStore;
import io.metastore.core.digest.ChangeDigests;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.divergence.TableHashes;
import io.metastore.raft.divergence.WholeHashes;
import io.metastore.raft.maintenance.DamageResponse;
import io.metastore.raft.maintenance.DiskGuard;
import io.metastore.raft.maintenance.DiskHandover;
import io.metastore.raft.maintenance.FileVerifier;
import io.metastore.raft.maintenance.GuardedMember;
import io.metastore.raft.maintenance.RunningHandoverMember;
import io.metastore.raft.maintenance.SpaceGuard;
import io.metastore.raft.maintenance.StoreGuard;
import io.metastore.raft.maintenance.Successors;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.snapshot.StoreRepair;
import io.metastore.raft.snapshot.StoreReplacement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Guards of a member against a store that differs or is damaged, a failed disk and a full disk.
 * Thread-safe.
 */
final class Guards {
  private final NodeOptions options;
  private final Path directory;
  private final ClientServices clients;
  private final GuardedMember member;
  private final DivergenceCheck.Peers peers;
  private final DivergenceCheck check;
  private final RunningHandoverMember handoverMember;
  private final Successors successors;
  private final DiskHandover handover;

  Guards(
      NodeOptions options,
      DataDirectory directory,
      MemberDisks disks,
      PublishedStore views,
      ChangeDigests digests,
      Replication replication,
      ClientServices clients) {
    this.options = options;
    this.directory = directory.path();
    this.clients = clients;
    member =
        new GuardedMember(
            replication.ratis(),
            replication.log(),
            replication.membership(),
            views,
            clients.watches(),
            disks,
            options.metrics());
    peers = replication.peers()::ask;
    Duration electionTimeout = options.tuning().electionTimeout();
    handoverMember = new RunningHandoverMember(member, peers, replication.timer(), electionTimeout);
    successors = new Successors(handoverMember, electionTimeout);
    handover = new DiskHandover(options.member().name(), handoverMember, successors);
    var hashes = new WholeHashes(revision -> clients.readers().hash(views, revision));
    var tables = new TableHashes(views, digests, System::nanoTime);
    long self = directory.identity().memberId();
    boolean atStart = options.maintenance().divergence().atStart();
    check = new DivergenceCheck(self, digests, hashes, tables, peers, atStart);
  }

  /**
   * Forks the guards. The log must be running.
   *
   * @param failed receives a failure that must stop the member
   */
  void start(
      TaskScope scope,
      ReplaceableEngine engine,
      StoreUpkeep upkeep,
      StoreReplacement replacement,
      StoreRepair repair,
      Consumer<Throwable> failed) {
    String name = options.member().name();
    DivergenceOptions divergence = options.maintenance().divergence();
    var checks =
        new StoreGuard.Checks(
            check,
            new DamageResponse(name, member, engine, peers, replacement, repair, successors),
            successors);
    member.ratis().peers().senders().stayWhile(handoverMember::isIndispensable);
    new FileVerifier(name, engine, FileVerifier.SOON).start(scope, member.views());
    new StoreGuard(name, divergence, directory, member, checks, replacement, failed).start(scope);
    new DiskGuard(
            name, options.tuning().electionTimeout(), member, clients.leaseExpirer(), handover)
        .start(scope);
    new SpaceGuard(
            name,
            member,
            clients.store(),
            engine,
            upkeep.quotaBytes(),
            upkeep.flusher(),
            replacement::freeRoom)
        .start(scope);
  }

  DiskHandover handover() {
    return handover;
  }

  DivergenceCheck check() {
    return check;
  }
}
