package io.metastore.app.cli;

import io.metastore.api.Bytes;
import io.metastore.api.ConnectOptions;
import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.StorageException;
import io.metastore.app.config.ConfigException;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.plugin.StorageEngines;
import io.metastore.backup.BackupSource;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.backup.snapshot.SnapshotFormat;
import io.metastore.client.RemoteSnapshot;
import io.metastore.core.task.Failures;
import io.metastore.protocol.file.NewFile;
import io.metastore.raft.backup.LoadedStore;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.tools.ProgressLine;
import io.metastore.tools.SnapshotFigures;
import io.metastore.tools.SnapshotFormats;
import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.StandardStreams;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Command {@code metastore snapshot save}: fetches a snapshot of a running member. */
@Command(
    name = "save",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Save the store of a running member to a file.",
      "The member goes on working. The file gets its name when it is complete, on the disk and"
          + " checked. An etcd server can be saved as well. --endpoints must be one member."
    })
final class SnapshotSaveCommand implements Callable<Integer> {
  private final StandardStreams streams;
  private final PrintStream out;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "<file>", description = "File to write.")
  private Path file = Path.of("");

  @Mixin private AccessFlags member = new AccessFlags();

  @Option(
      names = "--data-dir",
      paramLabel = "<path>",
      description = "Data directory of a stopped member, to save that one instead.")
  private List<String> dataDirectory = List.of();

  @Option(
      names = "--salvage",
      description =
          "With --data-dir: save all readable keys of damaged data, without their history, and list"
              + " what is missing.")
  private boolean salvage;

  @Option(
      names = "--format",
      paramLabel = "<format>",
      defaultValue = "metastore",
      converter = SnapshotFormats.class,
      description =
          "metastore, which is faster and smaller, or etcd, for etcd's tools. Both can be restored."
              + " Default: metastore")
  private SnapshotFormat format = SnapshotFormat.METASTORE;

  @Option(names = "--overwrite", description = "Replace the file if it exists.")
  private boolean overwrite;

  @Option(
      names = "--require-current",
      description =
          "Fail unless a majority confirms that the member has all acknowledged writes. Without"
              + " this, such a member is saved with a warning, unless its store is empty.")
  private boolean requireCurrent;

  @Option(names = "--json", description = "Print the figures of the snapshot as a JSON object.")
  private boolean json;

  SnapshotSaveCommand(PrintStream out, StandardStreams streams) {
    this.streams = streams;
    this.out = out;
  }

  @Override
  public Integer call() throws ConfigException, StartException, IOException {
    ConnectOptions connection = member.named(streams).connection(streams);
    if (connection.endpoints().size() > 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--endpoints must be one member, because members may be at different revisions");
    }
    if (requireCurrent && !dataDirectory.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--require-current needs a running member, not --data-dir");
    }
    if (salvage && dataDirectory.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--salvage needs the --data-dir of a stopped member");
    }
    try (NewFile saved = NewFile.begin(file, overwrite)) {
      if (dataDirectory.isEmpty()) {
        saveRunning(new RemoteSnapshot(connection, format == SnapshotFormat.METASTORE), saved);
      } else {
        copyStopped(saved);
      }
      Map<String, Object> status = complete(saved);
      if (json) {
        SnapshotFigures.printJson(status, out);
      } else {
        out.println("Snapshot saved at " + file);
        SnapshotFigures.printTable(status, out);
      }
    }
    return 0;
  }

  /** A member without a majority can be saved, because it may have the last copy of the data. */
  private void saveRunning(RemoteSnapshot snapshot, NewFile to) throws IOException {
    Optional<String> doubt =
        snapshot
            .awaitCurrent()
            .map(
                reason ->
                    "%s is not known to be current (%s)"
                        .formatted(snapshot.member().endpoints().getFirst(), reason));
    if (doubt.isPresent() && requireCurrent) {
      throw new IOException(doubt.get());
    }
    fetch(snapshot, to);
    if (doubt.isPresent()) {
      try (SnapshotFile fetched = SnapshotFile.open(to.temporary(), true)) {
        if (fetched.contents().header().getRevision() <= 1) {
          throw new IOException(doubt.get() + ", and its store is empty; use another member");
        }
      }
      spec.commandLine()
          .getErr()
          .println("metastore: " + doubt.get() + ": the snapshot may lack the newest writes");
    }
  }

  private void fetch(RemoteSnapshot snapshot, NewFile to) throws IOException {
    try (ProgressLine progress = ProgressLine.on(spec.commandLine().getErr());
        OutputStream stream = new BufferedOutputStream(to.write())) {
      progress.print("the member copies its store ...");
      snapshot.copyTo(stream, progress);
    }
  }

  private void copyStopped(NewFile to) throws ConfigException, StartException, IOException {
    ServerConfig config = ServerConfig.of(Map.of("data-dir", dataDirectory), streams.environment());
    Path directory = config.member().dataDirectory();
    EngineOptions engine =
        new EngineOptions(
            StorageEngines.installed(config)
                .named(StoppedMember.engineName(directory), directory.toString()),
            Map.of());
    if (salvage) {
      salvage(directory, engine, to);
      return;
    }
    try (StoppedMember stopped = StoppedMember.open(directory, engine)) {
      write(stopped.contents(), to);
    } catch (StartException | StorageException e) {
      if (Failures.isDamage(e)
          || FileErrors.isReadError(e)
          || (e instanceof StartException refused && refused.kind() == StartException.Kind.DATA)) {
        spec.commandLine()
            .getErr()
            .println("metastore: add --salvage to save what is still readable");
      }
      throw e;
    }
  }

  private void salvage(Path directory, EngineOptions engine, NewFile to)
      throws StartException, IOException {
    List<String> missing = new ArrayList<>();
    Path scratch = Files.createTempDirectory(to.folder(), "metastore-salvage");
    try (StoppedMember readable =
        StoppedMember.salvage(
            directory, engine, scratch, key -> SafeText.key(Bytes.copyOf(key)), missing::add)) {
      write(readable.contents(), to);
    } finally {
      FileTrees.delete(scratch);
    }
    missing.add(missing.isEmpty() ? "only the history" : "the history");
    missing.forEach(what -> spec.commandLine().getErr().println("metastore: missing: " + what));
  }

  private void write(BackupSource backup, NewFile to) throws IOException {
    try (OutputStream stream = new BufferedOutputStream(to.write())) {
      SnapshotFile.write(backup, format, to.folder(), stream);
    }
  }

  /** Reading the records of a checkpoint takes longer than saving it. Only JSON needs them. */
  private Map<String, Object> check(SnapshotFile snapshot) throws IOException, StartException {
    if (!json && snapshot.contents() instanceof BackupFile backup && backup.isCheckpoint()) {
      backup.verify();
      return SnapshotFigures.ofHeader(snapshot);
    }
    return SnapshotFigures.of(LoadedStore.status(snapshot, StorageEngines::ofDistribution));
  }

  /** Checks the file and gives it its name, in the requested format. */
  private Map<String, Object> complete(NewFile saved) throws IOException, StartException {
    try (SnapshotFile snapshot = SnapshotFile.open(saved.temporary(), true)) {
      if (snapshot.format() == format) {
        Map<String, Object> status = check(snapshot);
        saved.complete();
        return status;
      }
      // An etcd server has sent its own format.
      try (NewFile converted = NewFile.begin(file, overwrite)) {
        write(snapshot.contents(), converted);
        return complete(converted);
      }
    }
  }
}
