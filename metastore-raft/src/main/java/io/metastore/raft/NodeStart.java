package io.metastore.raft;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.backup.BackupPlan;
import io.metastore.protocol.logging.EventLog;
import io.metastore.raft.archive.EarlierBackups;
import io.metastore.raft.autopilot.Entrance;
import io.metastore.raft.autopilot.InstanceAddress;
import io.metastore.raft.autopilot.ListEntrance;
import io.metastore.raft.autopilot.WayBack;
import io.metastore.raft.bootstrap.LocalPeers;
import io.metastore.raft.bootstrap.StartingDirectory;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.DirectoryAccess;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.incarnation.AdmissionRounds;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.lifecycle.CloseSequence;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.NodeOptionsCheck;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.RatisClassPathCheck;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a member has before it opens its store.
 *
 * @param stranger its end of connections, without its ids
 * @param automatic settings of automatic membership, or of the {@link WayBack} from it; otherwise
 *     null
 * @param program further settings of an embedded member; null for a server
 * @param closing has a step for each part that is open
 */
record NodeStart(
    NodeOptions options,
    LocalPeer stranger,
    DataDirectory directory,
    @Nullable AutoCluster automatic,
    Backups backups,
    @Nullable EmbeddedSetup program,
    CloseSequence closing) {
  // Far longer than any step takes, even on an overloaded machine. A longer step hangs.
  private static final Duration CLOSE_STEP_MAX = Duration.ofSeconds(10);

  /**
   * Starts a member.
   *
   * @param program further settings of an embedded member; null for a server
   * @throws StartException if the options or the data cannot be used; nothing is left running
   */
  static RaftNode run(
      NodeOptions options,
      @Nullable AutoCluster automatic,
      List<BackupPlan> plans,
      @Nullable EmbeddedSetup program,
      NextStep step)
      throws StartException, InterruptedException {
    EventLog callers = EventLog.bind(EventLog.of(options.member().dataDirectory()));
    try {
      return open(options, automatic, plans, program, step);
    } finally {
      EventLog.bind(callers);
    }
  }

  private static RaftNode open(
      NodeOptions options,
      @Nullable AutoCluster automatic,
      List<BackupPlan> plans,
      @Nullable EmbeddedSetup program,
      NextStep step)
      throws StartException, InterruptedException {
    RatisClassPathCheck.check();
    NodeStart start =
        prepare(options, automatic, Backups.of(plans, options, automatic != null), program, step);
    try {
      RaftNode node = new RaftNode(start);
      node.run(new ClusterProbe(start.stranger), start.closing);
      if (start.foundsUnlessCalled() && start.directory.isFresh()) {
        node.replication.requireNewOrCalled();
      }
      DirectoryAccess.closeToOthers(start.directory.path());
      return node;
    } catch (IOException | RuntimeException | StartException | InterruptedException | Error e) {
      start.directory.abandon();
      start.closing.abandon(e);
      if (e instanceof Error error) {
        throw error;
      }
      if (e instanceof InterruptedException interrupted) {
        throw interrupted;
      }
      throw NodeStorage.refusal(options.member().dataDirectory(), (Exception) e);
    }
  }

  private static NodeStart prepare(
      NodeOptions given,
      @Nullable AutoCluster wanted,
      Backups backups,
      @Nullable EmbeddedSetup program,
      NextStep step)
      throws StartException, InterruptedException {
    DirectoryAccess.require(given.member().dataDirectory());
    Map<String, AutoCloseable> reserved = new HashMap<>();
    NodeOptions chosen =
        wanted == null ? given : InstanceAddress.choose(given, wanted, reserved::put);
    CloseSequence closing = new CloseSequence(chosen.member().name(), CLOSE_STEP_MAX);
    BiConsumer<String, AutoCloseable> opened = (name, part) -> closing.add(name, part::close);
    reserved.forEach(opened);
    try {
      NodeOptionsCheck.check(chosen);
      AutoCluster automatic = wanted == null ? WayBack.settings(chosen).orElse(null) : wanted;
      NodeOptions options = wanted == null && automatic != null ? WayBack.options(chosen) : chosen;
      LocalPeer stranger = LocalPeers.open(options, opened);
      DataDirectory.Identity identity =
          automatic == null
              ? new ListEntrance(options, new ClusterProbe(stranger)).identity()
              : new Entrance(options, automatic, stranger, restoredArchive(backups)).identity(step);
      if (!isTemporary(wanted, program)
          && !mayBeCalled(options, automatic)
          && identity.founders().size() == 1
          && !DataDirectory.holdsMember(options.member().dataDirectory())) {
        new EarlierBackups(backups.plans()).requireNone();
      }
      DataDirectory directory = StartingDirectory.open(options, identity, stranger, opened);
      return new NodeStart(options, stranger, directory, automatic, backups, program, closing);
    } catch (StartException | InterruptedException | RuntimeException | Error e) {
      closing.abandon(e);
      throw e;
    }
  }

  /** Returns true if nobody has chosen the limit of the history. */
  boolean defaultHistory() {
    return program != null && program.options().defaultHistory();
  }

  /** Returns the backups that must show a new cluster before this member founds one. */
  EarlierBackups earlierBackups() {
    boolean founds =
        foundsUnlessCalled() || AdmissionRounds.foundsEmptyWithOthers(directory.identity());
    return new EarlierBackups(founds ? backups.plans() : List.of());
  }

  /** Returns true for the only founder of a cluster that may have grown since. */
  private boolean foundsUnlessCalled() {
    Set<Long> founders = directory.identity().founders().keySet();
    return !isTemporary(automatic, program)
        && mayBeCalled(options, automatic)
        && founders.size() == 1
        && directory.identity().clusterId() == MemberIds.clusterId(founders);
  }

  /** A single store without a directory is meant to begin empty at each start. */
  private static boolean isTemporary(
      @Nullable AutoCluster automatic, @Nullable EmbeddedSetup program) {
    return automatic == null && program != null && program.options().directory().isEmpty();
  }

  /** An instance has looked for its cluster already. */
  private static boolean mayBeCalled(NodeOptions options, @Nullable AutoCluster automatic) {
    return automatic == null && !options.member().peerSockets().isEmpty();
  }

  /** Returns the member's end of connections. */
  LocalPeer localPeer() {
    DataDirectory.Identity identity = directory.identity();
    return stranger.greeting(new Greeting(identity.clusterId(), identity.memberId()));
  }

  /** Returns the archive from which a lost cluster is restored; null if there is none. */
  private static @Nullable BackupPlan restoredArchive(Backups backups) {
    return backups.archive().filter(BackupPlan::restoresLostCluster).orElse(null);
  }
}
