package io.metastore.raft.options;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Options of a member's Raft log: its directory, forced writes and transport.
 *
 * @param directory directory for the log; empty for a folder of the data directory, or for the
 *     place that the log has already
 * @param synced false to acknowledge writes before they are on the disk. A crash of the machine
 *     then loses them
 * @param peerTransport name of the transport between the members; all need the same
 */
public record RaftLogOptions(Optional<Path> directory, boolean synced, String peerTransport) {
  /** Log in the data directory, with every write on the disk before it is acknowledged. */
  public static final RaftLogOptions DEFAULT =
      new RaftLogOptions(Optional.empty(), true, "builtin");
}
