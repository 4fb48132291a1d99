package io.metastore.raft.disk;

/** Stalls of a disk that no guard watches. */
public final class Stalls {
  private Stalls() {}

  /** Begins a write, and looks at it until the disk stalls. The caller ends the write. */
  public static WatchedDisk.Call begin(WatchedDisk disk) {
    WatchedDisk.Call write = disk.write();
    while (!disk.isBlocked()) {
      var _ = disk.look();
    }
    return write;
  }
}
