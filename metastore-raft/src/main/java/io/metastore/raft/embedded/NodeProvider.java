package io.metastore.raft.embedded;

import io.metastore.api.AutoCluster;
import io.metastore.api.Bootstrap;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.OpenOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.provider.EmbeddedProvider;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.task.Failures;
import io.metastore.protocol.typed.TypedMetastore;
import io.metastore.raft.InstalledEngines;
import io.metastore.raft.LoneStore;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.embedded.FrontEndProvider.FrontEnd;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Provider of embedded stores: each is a node in this JVM. */
public final class NodeProvider implements EmbeddedProvider<EmbeddedSetup, Metastore> {
  private static final Duration READY_CHECK_INTERVAL = Duration.ofSeconds(1);

  static final FrontEnd NO_FRONT_END =
      new FrontEnd() {
        @Override
        public void drain() {}

        @Override
        public void close() {}
      };

  /** Called by the service loader. */
  public NodeProvider() {}

  /**
   * Store with its node.
   *
   * @param store the store, whose close closes the node
   */
  public record Member(Metastore store, Node node) {}

  @Override
  public Metastore open(EmbeddedSetup setup) {
    return openMember(setup).store();
  }

  @Override
  public void restore(Path file, EmbeddedSetup setup, long revisionBump) {
    OpenOptions member = setup.options();
    Path directory =
        member
            .directory()
            .orElseThrow(
                () -> new IllegalArgumentException("member: the options have no directory"));
    if (member.bootstrap() instanceof Bootstrap.Join) {
      throw new IllegalArgumentException(
          "member: only a member that founds a cluster can be restored from a snapshot,"
              + " but this member joins a cluster");
    }
    StorageEngineProvider engine = engine(member.storage());
    try {
      NodeOptions options = EmbeddedOptions.of(setup, engine, directory, List.of());
      long bump = revisionBump == JUMP ? MemberRestore.JUMP : revisionBump;
      var _ = restore(MemberRestore.of(options, options.cluster()), file, bump);
    } catch (StartException e) {
      throw Failures.withCause(refused(String.valueOf(e.getMessage())), e);
    } catch (IOException e) {
      throw Failures.withCause(
          refused("file: " + file + " cannot be restored: " + FileErrors.describe(e)), e);
    }
  }

  private static MemberRestore.Restored restore(MemberRestore member, Path backup, long bump)
      throws IOException, StartException {
    if (Files.isDirectory(backup)) {
      Choice.Chosen choice =
          ArchiveChoice.in(Location.of(backup))
              .findWhole(RestorePoint.NEWEST)
              .unlessRefused()
              .orElseThrow(() -> new IOException("the directory has no archive"));
      SeriesSummary end = choice.chosen();
      LoggerFactory.getLogger(NodeProvider.class).info("chosen series: {}", end.text());
      return member.run(end.series(), RestorePoint.NEWEST, bump);
    }
    try (SnapshotFile snapshot = SnapshotFile.open(backup, true)) {
      return member.run(snapshot.contents(), bump);
    }
  }

  /**
   * Opens a store and gives access to its node.
   *
   * @throws RefusedException if the store cannot be opened; nothing is left running
   */
  public static Member openMember(EmbeddedSetup setup) {
    OpenOptions options = setup.options();
    StorageEngineProvider engine = engine(options.storage());
    PlannedFrontEnd frontEnd = options.clients().map(PlannedFrontEnd::at).orElse(null);
    try {
      EmbeddedDirectory directory = EmbeddedDirectory.of(options);
      try {
        return open(setup, engine, directory, frontEnd);
      } catch (StartException | InterruptedException | RuntimeException | Error e) {
        directory.close();
        throw e;
      }
    } catch (StartException e) {
      throw Failures.withCause(refused(String.valueOf(e.getMessage())), e);
    } catch (IOException e) {
      throw Failures.withCause(refused("no temporary directory: " + e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    }
  }

  private static Member open(
      EmbeddedSetup setup,
      StorageEngineProvider engine,
      EmbeddedDirectory directory,
      @Nullable PlannedFrontEnd planned)
      throws StartException, InterruptedException {
    OpenOptions options = setup.options();
    List<URI> endpoints = planned == null ? List.of() : List.of(planned.url(options));
    NodeOptions ofNode = EmbeddedOptions.of(setup, engine, directory.path(), endpoints);
    EmbeddedNode embedded =
        EmbeddedNode.start(
            ofNode, EmbeddedNode.FIRST_PAUSE, step -> start(ofNode, setup, planned, step));
    try {
      Metastore store =
          new TypedMetastore(
              new NodePort(embedded),
              options.requestTimeout(),
              endpoints,
              embedded.failure(),
              () -> close(embedded, directory));
      return new Member(store, embedded.node());
    } catch (RuntimeException | Error e) {
      embedded.close();
      throw e;
    }
  }

  private static EmbeddedNode.Run start(
      NodeOptions given, EmbeddedSetup setup, @Nullable PlannedFrontEnd planned, NextStep step)
      throws StartException, InterruptedException {
    OpenOptions options = setup.options();
    Optional<AutoCluster> automatic = options.cluster();
    NodeMonitor monitor =
        planned == null ? PlannedFrontEnd.monitor() : planned.provider().monitor();
    NodeOptions ofNode =
        new NodeOptions(
            given.member(),
            given.engine(),
            given.cluster(),
            given.tuning(),
            given.maintenance(),
            given.serverVersion(),
            monitor.receiver());
    boolean lastingAndNew = options.directory().filter(path -> !Node.hasData(path)).isPresent();
    Node node =
        automatic.isPresent()
            ? new InstanceStart(ofNode, setup, System.nanoTime()).run(step)
            : ProgramGate.start(ofNode, setup, step);
    try {
      monitor.observe(node, ofNode.maintenance().quotaBytes());
      options.finalizeAfter().ifPresent(node::finalizeUpgradesAfter);
      if (automatic.isEmpty() && isAlone(node, options.requestTimeout())) {
        awaitReady(node);
        if (lastingAndNew) {
          awaitFounded(node);
        }
      }
      if (automatic.isEmpty()) {
        requireListedCluster(node, ofNode.member().dataDirectory());
      }
      return new EmbeddedNode.Run(
          node, monitor, planned == null ? NO_FRONT_END : planned.open(node, monitor, options));
    } catch (StartException | InterruptedException | RuntimeException | Error e) {
      node.close();
      throw e;
    }
  }

  /** Refuses a store that would stay alone, while its program takes it for a part of a cluster. */
  private static void requireListedCluster(Node node, Path directory)
      throws StartException, InterruptedException {
    String refusal =
        "the store in "
            + directory
            + " has always been alone, so it cannot found or join a cluster with other members."
            + " To grow it, open it with only itself in the list: asMember(name, peerUrl, token)."
            + " Then open each other member with an empty directory and joining(peerUrl)."
            + " After that, all members may have the whole list";
    new LoneStore(node, refusal).requireCompany();
  }

  private static boolean isAlone(Node node, Duration timeout) {
    return !node.isReplica()
        && node
                .cluster()
                .memberList(MemberListRequest.getDefaultInstance(), timeout)
                .join()
                .getMembersList()
                .stream()
                .filter(member -> !member.getMetastoreReplica())
                .count()
            == 1;
  }

  /** Waits until the only member of a cluster has replayed its log, however long that takes. */
  private static void awaitReady(Node node) throws StartException, InterruptedException {
    while (!node.awaitReady(READY_CHECK_INTERVAL)) {
      if (node.terminated().isDone()) {
        throw new StartException("the node stopped during its start, see its log");
      }
    }
  }

  /** Only the first run sets the cluster's version by itself, so it must not close before that. */
  private static void awaitFounded(Node node) throws StartException, InterruptedException {
    try {
      node.ready().get();
    } catch (ExecutionException e) {
      throw new StartException("the node stopped during its start, see its log", e);
    }
  }

  private static void close(EmbeddedNode node, EmbeddedDirectory directory) {
    try (directory) {
      node.close();
    }
  }

  private static StorageEngineProvider engine(String name) {
    InstalledEngines installed = InstalledEngines.find();
    return installed.named(name).orElseThrow(() -> unknown(name, installed));
  }

  private static RefusedException unknown(String name, InstalledEngines installed) {
    StringBuilder message =
        new StringBuilder("storage: there is no engine ")
            .append(name)
            .append("; installed: ")
            .append(installed.names())
            .append("; add metastore-store-")
            .append(name)
            .append(" to the module path or class path");
    if (NodeProvider.class.getResource("/io/metastore/store/" + name + "/package-info.class")
        != null) {
      message.append(", or in a fat jar merge the files of META-INF/services");
    }
    installed.warnings().forEach(warning -> message.append("; ").append(warning));
    return refused(message.toString());
  }

  private static RefusedException refused(String message) {
    return new RefusedException(ErrorCode.OTHER, message);
  }
}
