package io.metastore.tools.operation;

import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.archive.SeriesRole;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Command {@code metastore snapshot verify}: reads an archive through. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Read an archive through, and print what can be restored from it.",
      "Damaged files and gaps in the log get a line each."
    })
public final class SnapshotVerifyCommand implements Callable<Integer> {
  private final PrintStream out;
  private final StandardStreams streams;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "<directory>",
      description =
          "Snapshot file, archive, or one series in it. May be s3://bucket/prefix, or a scheduled snapshot there."
              + " - reads a snapshot from standard input.")
  private String address = "";

  /** Creates the command, which prints to a stream. */
  public SnapshotVerifyCommand(PrintStream out, StandardStreams streams) {
    this.streams = streams;
    this.out = out;
  }

  @Override
  public Integer call() throws IOException {
    if (!address.contains("://")) {
      Path file = Path.of(address);
      Optional<PipePath> pipe = PipePath.input(file, streams);
      if (pipe.isPresent()) {
        return verify(pipe.get().toString(), pipe.get().read(true, streams.scratch()));
      }
      if (Files.isRegularFile(file)) {
        return verify(address, SnapshotFile.open(file, true));
      }
    }
    Location archive =
        ArchivePoint.remote(spec, address).orElseGet(() -> Location.of(Path.of(address)));
    if (!archive.path().isEmpty()) {
      BackupFile snapshot = BackupFile.open(archive);
      snapshot.verify();
      out.println(archive + " is intact: revision " + snapshot.header().getRevision());
      return 0;
    }
    return verify(archive);
  }

  private int verify(Location archive) throws IOException {
    List<ArchiveSeries> all = ArchiveSeries.in(archive);
    if (all.isEmpty()) {
      throw new BackupException(archive + " has no series: it is not an archive, or is empty");
    }
    Map<ArchiveSeries, SeriesCheck> faulty = new HashMap<>();
    for (ArchiveSeries series : all) {
      SeriesCheck check = SeriesCheck.of(series);
      out.println(series.folder().address());
      check.intervals().forEach(interval -> out.println("  " + interval.text()));
      if (check.intervals().isEmpty()) {
        out.println("  nothing: there is no complete snapshot that can be read");
      }
      // A lifecycle rule moves thousands of files.
      check.faults().stream()
          .limit(check.isOnlyCold() ? 1 : Long.MAX_VALUE)
          .forEach(fault -> spec.commandLine().getErr().println("metastore: " + fault));
      // The retention removes the snapshots of a series first. The choice fails if they are needed.
      if (!check.isWhole() && !series.snapshots().isEmpty()) {
        faulty.put(series, check);
      }
    }
    ArchiveChoice choice = ArchiveChoice.in(archive);
    Choice.Chosen found =
        ArchivePoint.choose(spec, archive, choice, RestorePoint.NEWEST)
            .orElseThrow(
                () -> new BackupException(archive + " has no snapshot, so it cannot be restored"));
    boolean isRestorable = !faulty.containsKey(found.chosen().series());
    if (isRestorable) {
      listSpareSeries(choice);
    }
    out.println("Series that a restore chooses: " + found.chosen().text());
    // Cold storage is no damage in a series that only has earlier points.
    boolean isIntact = faulty.values().stream().allMatch(SeriesCheck::isOnlyCold);
    return isRestorable && isIntact ? 0 : ExitCodes.DATA;
  }

  private void listSpareSeries(ArchiveChoice choice) {
    for (SeriesSummary one : choice.all()) {
      if (choice.canSpare(one)) {
        boolean isMain =
            choice.clusters().stream()
                .anyMatch(owner -> owner.has(one) && choice.isOnMainLine(owner));
        String role =
            isMain || one.role() == SeriesRole.UNKNOWN ? "Replaced series" : "Side branch";
        String condition = "its cluster is gone for good and you need none of its times";
        out.println(role + ", which you may delete if " + condition + ": " + one.text());
      }
    }
  }

  private int verify(String name, SnapshotFile snapshot) throws IOException {
    try (snapshot) {
      out.println(name + " is intact: revision " + snapshot.verify());
    }
    return 0;
  }
}
