package io.metastore.app.cli;

import io.metastore.app.audit.AuditLine;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.audit.AuditWriter;
import io.metastore.app.config.ConfigException;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.config.Settings;
import io.metastore.app.config.value.Setting;
import io.metastore.app.plugin.StorageEngines;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.etcd.DatabasePlaceholder;
import io.metastore.backup.etcd.EtcdDirectory;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.operation.ArchivePoint;
import io.metastore.tools.operation.PipePath;
import io.metastore.tools.terminal.StandardStreams;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Command {@code metastore snapshot restore}: makes the data directory of a member of a new
 * cluster. The settings of the member are those of {@code metastore serve}, also from its
 * environment and its configuration file.
 */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Make the data directory of a member of a new cluster from a snapshot.",
      "Run it for each member, with the same snapshot. Then start the members with the same"
          + " settings. Settings that are not given here come from the environment and the"
          + " configuration file, as for a server."
    })
final class SnapshotRestoreCommand implements Callable<Integer> {
  /** Settings that determine where and what the member is. */
  private static final List<String> SETTINGS =
      List.of(
          "name",
          "data-dir",
          "wal-dir",
          "initial-cluster",
          "initial-cluster-state",
          "initial-cluster-token",
          "initial-advertise-peer-urls",
          "storage",
          "storage-option",
          "plugins-dir",
          "audit-log",
          "config-file");

  private final StandardStreams streams;
  private final PrintStream out;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "<file>",
      description =
          "Snapshot of MetaStore or of etcd, the data directory of a stopped etcd, or the directory of an archive."
              + " An archive or a scheduled snapshot may be in a bucket: s3://bucket/prefix."
              + " - reads a snapshot from standard input.")
  private String source = "";

  @Option(
      names = "--until",
      paramLabel = "<point>",
      description =
          "Last revision to restore from an archive, or a time such as 2026-12-22T21:00:00Z. Use the"
              + " same for all members. Default: the end of the archive")
  private @Nullable String point;

  @Option(
      names = "--keep-revision",
      description =
          "Go on from the snapshot's revision, for a copy or a move that loses no write. Default: the"
              + " revision jumps over all that were given out before, except for etcd's data directory.")
  private boolean keepRevision;

  @Option(
      names = "--bump-revision",
      paramLabel = "<count>",
      description =
          "Add this number to the snapshot's revision, instead of the jump. It must be more than"
              + " were ever given out after the snapshot. Needs --mark-compacted.")
  private long bumpRevision;

  @Option(
      names = "--mark-compacted",
      description = "Compact everything before the new revision, so that clients read it again.")
  private boolean markCompacted;

  @Option(
      names = "--disable-auth",
      description =
          "Turn authentication off, for example if the root password is lost. Users and roles stay."
              + " Use it for all members.")
  private boolean disableAuth;

  @Option(
      names = "--skip-hash-check",
      description = "Accept the database file of a stopped etcd, which has no hash at its end.")
  private boolean skipHashCheck;

  @Option(
      names = "--etcd-wal-dir",
      paramLabel = "<path>",
      description = "The --wal-dir of the etcd whose data directory is restored, if it had one.")
  private @Nullable Path etcdWal;

  private SnapshotRestoreCommand(StandardStreams streams, PrintStream out) {
    this.streams = streams;
    this.out = out;
  }

  static CommandLine commandLine(StandardStreams streams, PrintStream out) {
    CommandSpec command = CommandSpec.forAnnotatedObject(new SnapshotRestoreCommand(streams, out));
    ArgGroupSpec.Builder flags =
        ArgGroupSpec.builder().heading("%nSettings of the member:%n").validate(false);
    int order = 0;
    for (Setting<?> setting : Settings.all()) {
      if (SETTINGS.contains(setting.name())) {
        flags.addArg(SettingFlags.of(setting, order++));
      }
    }
    return new CommandLine(command.addArgGroup(flags.build()));
  }

  @Override
  public Integer call() throws ConfigException, StartException, IOException {
    checkRevisionFlags();
    RestorePoint until = point == null ? RestorePoint.NEWEST : ArchivePoint.parse(spec, point);
    Optional<Location> remote = ArchivePoint.remote(spec, source);
    Path file = Path.of(remote.isEmpty() ? source : "");
    Optional<PipePath> pipe = PipePath.input(file, streams);
    boolean isPath = remote.isEmpty() && pipe.isEmpty();
    boolean isArchive =
        remote.map(url -> url.path().isEmpty()).orElse(isPath && Files.isDirectory(file));
    boolean ofEtcd = isPath && EtcdDirectory.isOne(file);
    if (isPath) {
      DatabasePlaceholder.refuseAsBackup(file);
    }
    if (etcdWal != null && !ofEtcd) {
      throw new ParameterException(
          spec.commandLine(),
          "--etcd-wal-dir needs the data directory of etcd, with member/snap/db");
    }
    if (!until.equals(RestorePoint.NEWEST) && (ofEtcd || !isArchive)) {
      throw new ParameterException(
          spec.commandLine(),
          "--until needs the directory of an archive, not " + (ofEtcd ? "that of etcd" : "a file"));
    }
    ServerConfig config = ServerConfig.ofRestore(SettingFlags.given(spec), streams.environment());
    MemberRestore restore = restoreOf(config);
    boolean chosen = markCompacted || keepRevision || config.cluster().recovery().keepsRevision();
    long bump = chosen ? bumpRevision : MemberRestore.JUMP;
    AuditLog audit = AuditLog.OFF;
    AuditLine.Outcome outcome = AuditLine.Outcome.FAILED;
    try {
      audit = AuditWriter.open(config, new PrometheusRegistry());
      if (ofEtcd) {
        adopt(restore, file);
      } else if (isArchive) {
        Location archive = remote.orElseGet(() -> Location.of(file));
        print(restore, restore.run(ArchivePoint.series(spec, archive, until), until, bump));
      } else if (remote.isPresent()) {
        print(restore, restore.run(BackupFile.open(remote.get()), bump));
      } else {
        try (SnapshotFile snapshot =
            pipe.isPresent()
                ? pipe.get().read(!skipHashCheck, scratch(restore.dataDirectory()))
                : SnapshotFile.open(file, !skipHashCheck)) {
          print(restore, restore.run(snapshot.contents(), bump));
        }
      }
      if (bump == MemberRestore.JUMP && !ofEtcd) {
        out.println("New writes get revisions above all that were given out before.");
      }
      outcome = AuditLine.Outcome.OK;
      return 0;
    } catch (StartException e) {
      spec.commandLine().getErr().println("metastore: " + config.describe(e));
      return e.kind() == StartException.Kind.UNAVAILABLE
          ? ExitCodes.FAILED
          : CommandLineInterface.exitCode(e);
    } finally {
      Object read =
          pipe.isPresent()
              ? pipe.get()
              : remote.orElseGet(() -> Location.of(file.toAbsolutePath()));
      audit.add(auditLine(outcome, read));
      audit.close();
    }
  }

  private void checkRevisionFlags() {
    if (bumpRevision < 0 || (bumpRevision > 0) != markCompacted) {
      throw new ParameterException(
          spec.commandLine(),
          "--bump-revision must be above 0, and must be given together with --mark-compacted");
    }
    if (keepRevision && markCompacted) {
      throw new ParameterException(
          spec.commandLine(), "--keep-revision and --bump-revision exclude each other");
    }
  }

  private MemberRestore restoreOf(ServerConfig config) throws StartException {
    StorageEngines engines = StorageEngines.installed(config);
    return new MemberRestore(
        config.member().name(),
        config.member().dataDirectory(),
        new EngineOptions(
            engines.named(config.engine().name(), config.spelled("storage")),
            config.engine().settings()),
        config.cluster(),
        config.engine().log().directory(),
        engines::find,
        disableAuth);
  }

  /**
   * Returns a folder for a copy of the stream, if possible on the disk that gets the data anyway.
   */
  private Path scratch(Path dataDirectory) {
    Path folder = dataDirectory.toAbsolutePath();
    while (folder != null && !Files.isDirectory(folder)) {
      folder = folder.getParent();
    }
    return folder != null && Files.isWritable(folder) ? folder : streams.scratch();
  }

  private AuditLine auditLine(AuditLine.Outcome outcome, Object file) {
    AuditLine line =
        new AuditLine("SnapshotRestore", outcome)
            .with("system_user", System.getProperty("user.name", ""))
            .with("file", file);
    return disableAuth ? line.with("auth", "disabled") : line;
  }

  private void adopt(MemberRestore restore, Path file) throws IOException, StartException {
    try (EtcdDirectory etcd =
        etcdWal == null ? EtcdDirectory.open(file) : EtcdDirectory.open(file, etcdWal)) {
      // The directory of a stopped etcd is moved, and lacks no write.
      print(restore, restore.run(etcd.contents(), bumpRevision));
      if (etcd.hasV2Keys()) {
        out.println(
            "Clients have written keys by etcd's v2 API, which are not imported. Keep etcd's"
                + " directory. To import them, run `etcdctl migrate` of etcd 3.4 on a copy first.");
      }
      int members = etcd.members();
      if (members > 1) {
        out.println(
            ("etcd had %d members, and the others may have later writes. Restore all members from"
                    + " copies of one directory: the one that gives the highest revision.")
                .formatted(members));
      }
    }
  }

  private void print(MemberRestore restore, MemberRestore.Restored store) {
    out.println(
        "Member %s restored in %s: revision %d, %d keys"
            .formatted(restore.name(), restore.dataDirectory(), store.revision(), store.keys()));
    if (store.hasAlarms()) {
      out.println("The snapshot has raised alarms, which may forbid writes: metastore alarm list");
    }
    if (disableAuth) {
      out.println(
          "Authentication is off. Restore all members with --disable-auth, and start them with"
              + " --initial-root-password-file, which turns it on with a new password for root.");
    }
  }
}
