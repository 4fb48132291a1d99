package io.metastore.raft.disk;

import io.metastore.raft.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Disks of a member: that of its Raft log and that of its store. They may be the same one, but are
 * watched apart. Thread-safe.
 */
public record MemberDisks(WatchedDisk log, WatchedDisk store) {
  /** Returns the disks of a member's data. The log may be missing, which its owner reports. */
  public static MemberDisks of(DataDirectory directory) throws IOException {
    Path log = directory.log();
    return new MemberDisks(
        new WatchedDisk("log", Files.exists(log) ? log.toRealPath() : log),
        new WatchedDisk("store", directory.path()));
  }

  /** Returns both disks. */
  public List<WatchedDisk> all() {
    return List.of(log, store);
  }

  /** Returns true if no disk stalls. */
  public boolean work() {
    return !log.isStalled() && !store.isStalled();
  }

  /** Returns true while a call runs that stalls a disk. */
  public boolean isBlocked() {
    return log.isBlocked() || store.isBlocked();
  }

  /** Returns true if a disk has so little free space that the log is kept short. */
  public boolean areScarce(long storeBytes) {
    return Stream.of(DiskSpace.of(log, 0), DiskSpace.of(store, storeBytes))
        .anyMatch(disk -> disk.freeBytes() < disk.shortLogBytes());
  }

  /** Returns what is wrong, in words; empty if no disk stalls. */
  public Optional<String> trouble() {
    return Stream.of(log, store)
        .flatMap(disk -> disk.trouble().stream())
        .reduce((first, second) -> first + "; " + second);
  }
}
