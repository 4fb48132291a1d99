package io.metastore.app.config;

import io.metastore.app.config.value.SnapshotSchedule;
import java.nio.file.Path;

/**
 * Snapshots that a server saves by itself.
 *
 * @param directory absolute path of the directory for the files
 * @param kept number of files that are kept
 */
public record SnapshotOptions(Path directory, SnapshotSchedule schedule, int kept) {}
