package io.metastore.app.cli;

import io.metastore.app.plugin.StorageEngines;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.backup.snapshot.SnapshotStatus;
import io.metastore.raft.backup.LoadedStore;
import io.metastore.raft.options.StartException;
import io.metastore.tools.SnapshotFigures;
import io.metastore.tools.operation.PipePath;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Command {@code metastore snapshot status}: checks a snapshot and prints its figures. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Check a snapshot file to its end, and print its figures.",
      "The hash of an etcd file is the one that etcd's tools print."
    })
final class SnapshotStatusCommand implements Callable<Integer> {
  private final PrintStream out;
  private final StandardStreams streams;

  @Parameters(
      paramLabel = "<file>",
      description = "Snapshot of MetaStore or of etcd, or - for standard input.")
  private String file = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  /** Creates the command, which prints to a stream. */
  SnapshotStatusCommand(PrintStream out, StandardStreams streams) {
    this.streams = streams;
    this.out = out;
  }

  @Override
  public Integer call() throws IOException, StartException {
    if (file.contains("://")) {
      throw new ParameterException(
          spec.commandLine(),
          "status reads a local file; check a URL with `metastore snapshot verify`");
    }
    Optional<PipePath> pipe = PipePath.input(Path.of(file), streams);
    // A file without a hash may be etcd's database, but a stream without one counts as cut.
    try (SnapshotFile snapshot =
        pipe.isPresent()
            ? pipe.get().read(true, streams.scratch())
            : SnapshotFile.open(Path.of(file), false)) {
      SnapshotStatus status = LoadedStore.status(snapshot, StorageEngines::ofDistribution);
      if (json) {
        SnapshotFigures.printJson(SnapshotFigures.of(snapshot, status), out);
      } else {
        SnapshotFigures.printTable(SnapshotFigures.of(snapshot, status), out);
      }
    }
    return 0;
  }
}
