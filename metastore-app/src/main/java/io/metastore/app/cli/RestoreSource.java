package io.metastore.app.cli;

import io.metastore.api.error.RefusedException;
import io.metastore.api.storage.StorageException;
import io.metastore.app.plugin.StorageEngines;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.location.Location;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.protocol.history.PastKeys;
import io.metastore.raft.backup.BackupKeys;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.command.BackupReader;
import io.metastore.tools.operation.ArchivePoint;
import io.metastore.tools.operation.PipePath;
import io.metastore.tools.operation.UndoSeries;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens the archive or the snapshot of {@code metastore restore --from}. */
record RestoreSource(StandardStreams streams) implements BackupReader {
  /** Its data are on the disk, so a backup may be larger than the memory. */
  private static final String ENGINE = "rocksdb";

  @FunctionalInterface
  private interface Loading {
    void into(BackupKeys keys) throws IOException, StartException;
  }

  @Override
  public OpenBackup open(String address, RestorePoint point, long clusterId, Consumer<String> notes)
      throws IOException {
    Optional<Location> remote = ArchivePoint.remote(address);
    if (remote.map(url -> url.path().isEmpty()).orElseGet(() -> isFolder(address))) {
      Location archive = remote.orElseGet(() -> Location.of(Path.of(address)));
      ArchiveSeries series =
          new UndoSeries(archive, ArchiveChoice.in(archive), clusterId)
              .having(point, notes)
              .series();
      notes.accept("Reading the series " + series.folder() + ".");
      return load(archive.toString(), series.clusterId(), notes, keys -> keys.load(series, point));
    }
    Optional<PipePath> pipe =
        remote.isPresent() ? Optional.empty() : PipePath.input(Path.of(address), streams);
    String name =
        remote.map(Location::toString).or(() -> pipe.map(PipePath::toString)).orElse(address);
    notes.accept("Reading " + name + ".");
    try (SnapshotFile file =
        remote.isPresent()
            ? SnapshotFile.read(name, remote.get().read(), true, streams.scratch())
            : pipe.isPresent()
                ? pipe.get().read(true, streams.scratch())
                : SnapshotFile.open(Path.of(address), true)) {
      long maker = file.contents().header().getClusterId();
      return load(name, maker, notes, keys -> keys.load(file.contents(), point));
    }
  }

  private static boolean isFolder(String address) {
    return !address.equals("-") && Files.isDirectory(Path.of(address));
  }

  private OpenBackup load(String name, long clusterId, Consumer<String> notes, Loading loading)
      throws IOException {
    var engine =
        StorageEngines.ofDistribution(ENGINE)
            .orElseThrow(() -> CommandFailure.usage("--from needs the storage engine " + ENGINE));
    BackupKeys keys =
        new BackupKeys(
            streams.scratch(), new EngineOptions(engine, Map.of()), StorageEngines::ofDistribution);
    boolean isOpen = false;
    try {
      loading.into(keys);
      String time = keys.time().map(made -> ", made at " + made).orElse("");
      notes.accept("The keys come from revision " + keys.revision() + time + ".");
      isOpen = true;
      return new OpenBackup(new PastKeys(keys.revision(), keys::stream), name, clusterId, keys);
    } catch (RefusedException e) {
      throw new CommandFailure(
          ExitCodes.NOT_FOUND,
          "%s does not have that point: %s. Without --at and --rev, a snapshot gives its last revision"
              .formatted(name, e.getMessage()));
    } catch (StartException | StorageException e) {
      throw failure(name, e);
    } catch (IOException e) {
      if (FileErrors.saysFull(FileErrors.describe(e))) {
        throw failure(name, e);
      }
      throw e;
    } finally {
      if (!isOpen) {
        keys.close();
      }
    }
  }

  private static CommandFailure failure(String name, Exception e) {
    String reason = FileErrors.describeRootCause(e);
    if (FileErrors.saysFull(reason)) {
      return new CommandFailure(
          ExitCodes.DISK, reason + ". Set TMPDIR to a folder with room for a copy of the store");
    }
    return new CommandFailure(
        CommandLineInterface.exitCode(
            e instanceof StartException refusal ? refusal.kind() : FileErrors.kind(e)),
        name + " cannot be loaded: " + e.getMessage());
  }
}
