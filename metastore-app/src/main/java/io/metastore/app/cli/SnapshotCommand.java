package io.metastore.app.cli;

import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.Promotion;
import io.metastore.backup.location.Location;
import io.metastore.tools.operation.ArchivePoint;
import io.metastore.tools.operation.SnapshotVerifyCommand;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Command {@code metastore snapshot}, which has a subcommand for each use of snapshot files. */
@Command(
    name = "snapshot",
    mixinStandardHelpOptions = true,
    description = "Save a store to a file, look at such a file, and make members of it.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:done",
      "1:failed, for example because the member does not answer",
      "2:an argument cannot be used, or there is a file or a member where the new one should be",
      "4:the snapshot is damaged",
      "5:the disk is full or fails"
    })
final class SnapshotCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  private SnapshotCommand() {}

  static CommandLine commandLine(PrintStream out, StandardStreams streams) {
    return new CommandLine(new SnapshotCommand())
        .addSubcommand(new SnapshotSaveCommand(out, streams))
        .addSubcommand(new SnapshotStatusCommand(out, streams))
        .addSubcommand(SnapshotRestoreCommand.commandLine(streams, out))
        .addSubcommand(new SnapshotVerifyCommand(out, streams));
  }

  @Command(
      mixinStandardHelpOptions = true,
      description =
          "Make the cluster of a series the main line of an archive, which restores follow.")
  void promote(
      @Parameters(paramLabel = "<archive>", description = "Directory or s3://bucket/prefix.")
          String archive,
      @Parameters(paramLabel = "<series>", description = "Name of its directory.") String series)
      throws IOException {
    Location at = ArchivePoint.remote(spec, archive).orElseGet(() -> Location.of(Path.of(archive)));
    Promotion promotion = Promotion.of(ArchiveChoice.in(at), series);
    promotion.write();
    if (!series.contains(promotion.chosen().name())) {
      spec.commandLine().getOut().println("The cluster of that series has gone on in a later one.");
    }
    spec.commandLine().getOut().println("Main line: " + promotion.chosen().text());
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "say what to do: promote, save, status, restore or verify");
  }
}
