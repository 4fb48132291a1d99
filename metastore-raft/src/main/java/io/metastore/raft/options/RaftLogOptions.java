package io.metastore.raft.options;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Options of a member's Raft log: its directory, forced writes, read leases and transport.
 *
 * @param directory directory for the log; empty for a folder of the data directory, or for the
 *     place that the log has already
 * @param synced false to acknowledge writes before they are on the disk. A crash of the machine
 *     then loses them
 * @param readLeases true if linearizable reads may rely on the rates of clocks
 * @param peerTransport name of the transport between the members; all need the same
 */
public record RaftLogOptions(
    Optional<Path> directory, boolean synced, boolean readLeases, String peerTransport) {
  /**
   * Log in the data directory, with every write on the disk before it is acknowledged, and without
   * read leases.
   */
  public static final RaftLogOptions DEFAULT = new RaftLogOptions(Optional.empty(), true, false);

  /** Creates options with the built-in transport. */
  public RaftLogOptions(Optional<Path> directory, boolean synced, boolean readLeases) {
    this(directory, synced, readLeases, "builtin");
  }
}
