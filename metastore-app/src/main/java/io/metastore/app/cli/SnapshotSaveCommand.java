package io.metastore.app.cli;

import io.metastore.api.Bytes;
import io.metastore.api.ConnectOptions;
import io.metastore.api.storage.StorageException;
import io.metastore.app.config.ConfigException;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.plugin.StorageEngines;
import io.metastore.backup.BackupSource;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.snapshot.CopyingStream;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.backup.snapshot.SnapshotFormat;
import io.metastore.core.task.Failures;
import io.metastore.protocol.file.NewFile;
import io.metastore.raft.backup.LoadedStore;
import io.metastore.raft.backup.ScratchFolder;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.tools.ProgressLine;
import io.metastore.tools.SnapshotFigures;
import io.metastore.tools.SnapshotFormats;
import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.operation.PipeOutput;
import io.metastore.tools.operation.PipePath;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.StandardStreams;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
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
      "Save the store of a running member to a file or a pipe.",
      "The cluster is chosen as for `metastore get`. Of several endpoints, the first one that has"
          + " all acknowledged writes is saved. The output names it as the source.",
      "The member goes on working. The file gets its name when it is complete, on the disk and"
          + " checked. An etcd server can be saved as well."
    })
final class SnapshotSaveCommand implements Callable<Integer> {
  private static final String WAITING = "the member copies its store ...";

  private final StandardStreams streams;
  private final PrintStream out;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "<file>",
      description =
          "File to write, or - for standard output. With a pipe, all messages go to standard error.")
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
      names = "--allow-stale",
      description =
          "Save the member even if no majority confirms that it has all acknowledged writes, unless"
              + " its store is empty.")
  private boolean allowStale;

  @Option(names = "--require-current", description = "The default: fail without that confirmation.")
  private boolean requireCurrent;

  @Option(names = "--json", description = "Print the figures of the snapshot as a JSON object.")
  private boolean json;

  SnapshotSaveCommand(PrintStream out, StandardStreams streams) {
    this.streams = streams;
    this.out = out;
  }

  @Override
  public Integer call() throws ConfigException, StartException, IOException {
    if (requireCurrent && !dataDirectory.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--require-current needs a running member, not --data-dir");
    }
    if (requireCurrent && allowStale) {
      throw new ParameterException(
          spec.commandLine(), "--require-current and --allow-stale exclude each other");
    }
    if (salvage && dataDirectory.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--salvage needs the --data-dir of a stopped member");
    }
    if (!dataDirectory.isEmpty() && member.namesCluster()) {
      err().println("metastore: --context and --endpoints are ignored with --data-dir");
    }
    Optional<PipePath> pipe = PipePath.output(file, streams);
    if (pipe.isPresent()) {
      print(saveTo(pipe.get()), "Snapshot written to " + pipe.get(), streams.err());
    } else {
      print(saveToFile(), "Snapshot saved at " + file, out);
    }
    return 0;
  }

  private PrintWriter err() {
    return spec.commandLine().getErr();
  }

  private void print(Map<String, Object> figures, String heading, PrintStream to) {
    if (json) {
      SnapshotFigures.printJson(figures, to);
    } else {
      to.println(heading);
      SnapshotFigures.printTable(figures, to);
    }
  }

  private Map<String, Object> saveToFile() throws ConfigException, StartException, IOException {
    try (NewFile saved = NewFile.begin(file, overwrite)) {
      String source;
      try (OutputStream stream = new BufferedOutputStream(saved.write())) {
        source =
            dataDirectory.isEmpty()
                ? fetch(stream, saved.temporary())
                : copyStopped(stream, saved.folder());
      }
      Map<String, Object> figures = complete(saved);
      figures.put("source", source);
      return figures;
    }
  }

  private Map<String, Object> saveTo(PipePath pipe)
      throws ConfigException, StartException, IOException {
    try (PipeOutput stream = pipe.write()) {
      String source =
          dataDirectory.isEmpty()
              ? relay(stream, streams.scratch())
              : copyStopped(stream, streams.scratch());
      stream.complete();
      Map<String, Object> figures = new LinkedHashMap<>();
      figures.put("format", format.name().toLowerCase(Locale.ROOT));
      figures.put("totalSize", stream.bytes());
      figures.put("source", source);
      return figures;
    }
  }

  private RunningSource running() throws IOException {
    ConnectOptions cluster = member.resolveUnlessNamed(streams).connection(streams);
    RunningSource source = RunningSource.choose(cluster, format == SnapshotFormat.METASTORE, err());
    if (source.doubt().isPresent() && !allowStale) {
      throw new IOException(
          source.doubt().get()
              + ". If it runs without a quorum, add --allow-stale to save it anyway");
    }
    return source;
  }

  /** Writes what a running member sends to the stream of a file. Returns the member's URL. */
  private String fetch(OutputStream to, Path written) throws IOException {
    RunningSource source = running();
    try (ProgressLine progress = ProgressLine.on(err())) {
      progress.print(WAITING);
      source.snapshot().copyTo(to, progress);
    }
    to.flush();
    if (source.doubt().isPresent()) {
      try (SnapshotFile fetched = SnapshotFile.open(written, true)) {
        source.requireData(fetched);
      }
    }
    source.warn(err());
    return source.snapshot().endpoint().toString();
  }

  /** Checks what a running member sends on its way to a pipe. Returns the member's URL. */
  private String relay(OutputStream to, Path scratch) throws IOException {
    RunningSource source = running();
    String url = source.snapshot().endpoint().toString();
    String name = "the snapshot of " + url;
    try (ProgressLine progress = ProgressLine.on(err());
        InputStream in = new BufferedInputStream(source.snapshot().open(progress))) {
      progress.print(WAITING);
      if (SnapshotFile.formatOf(name, in) != format) {
        // An etcd server has sent its own format.
        try (SnapshotFile sent = SnapshotFile.read(name, in, true, scratch)) {
          source.requireData(sent);
          SnapshotFile.write(sent.contents(), format, scratch, to);
        }
      } else if (format == SnapshotFormat.ETCD && source.doubt().isEmpty()) {
        // The download checks the hash. A look at the contents would need a temporary file.
        var _ = in.transferTo(to);
      } else {
        try (SnapshotFile sent =
            SnapshotFile.read(name, new CopyingStream(in, to), true, scratch)) {
          source.requireData(sent);
          var _ = sent.verify();
        }
      }
    }
    source.warn(err());
    return url;
  }

  /** Writes the store of a stopped member. Returns its data directory. */
  private String copyStopped(OutputStream to, Path scratch)
      throws ConfigException, StartException, IOException {
    ServerConfig config = ServerConfig.of(Map.of("data-dir", dataDirectory), streams.environment());
    Path directory = config.member().dataDirectory();
    EngineOptions engine =
        new EngineOptions(
            StorageEngines.installed(config)
                .named(StoppedMember.engineName(directory), directory.toString()),
            Map.of());
    if (salvage) {
      salvage(directory, engine, to, scratch);
    } else {
      copyIntact(directory, engine, to, scratch);
    }
    return directory.toAbsolutePath().toString();
  }

  private void copyIntact(Path directory, EngineOptions engine, OutputStream to, Path scratch)
      throws StartException, IOException {
    try (StoppedMember stopped = StoppedMember.open(directory, engine)) {
      SnapshotFile.write(stopped.contents(), format, scratch, to);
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

  private void salvage(Path directory, EngineOptions engine, OutputStream to, Path scratch)
      throws StartException, IOException {
    List<String> missing = new ArrayList<>();
    try (ScratchFolder copy = ScratchFolder.in(scratch, "metastore-salvage");
        StoppedMember readable =
            StoppedMember.salvage(
                directory,
                engine,
                copy.path(),
                key -> SafeText.key(Bytes.copyOf(key)),
                missing::add)) {
      SnapshotFile.write(readable.contents(), format, scratch, to);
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
    return SnapshotFigures.of(
        snapshot, LoadedStore.status(snapshot, StorageEngines::ofDistribution));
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
