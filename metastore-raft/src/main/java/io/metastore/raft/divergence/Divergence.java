package io.metastore.raft.divergence;

import io.metastore.api.storage.Keyspace;
import java.util.List;

/**
 * Difference between the stores of members.
 *
 * @param where log index or revisions at which they differ, for a log line
 * @param keyspaces keyspaces with other keys or values
 * @param wrongHere true if a majority agrees against this member; false if there is no majority, so
 *     that nobody knows which store is right
 */
public record Divergence(String where, List<Keyspace> keyspaces, boolean wrongHere) {
  public Divergence {
    keyspaces = List.copyOf(keyspaces);
  }
}
