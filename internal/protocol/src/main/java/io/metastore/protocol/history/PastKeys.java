package io.metastore.protocol.history;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keys as they were at one revision, in a store's own history or in a backup. A backup may be of
 * another cluster, so no revision from here may be compared with one of the running store.
 *
 * @param reader returns the entries in key order, and the same ones at each call. Its stream reads
 *     while it is consumed, and needs no close
 */
public record PastKeys(long revision, Function<Keys, Stream<KeyValue>> reader) {
  /** Remedy for a revision that the history no longer has. */
  public static final String FROM_BACKUP =
      "`metastore restore --from` brings back keys from an archive or a snapshot";

  /** Checks that the revision is positive. */
  public PastKeys {
    if (revision < 1) {
      throw new IllegalArgumentException("revisions begin at 1: revision " + revision);
    }
  }

  /** Returns a revision of a store's history. Reads throw if it is compacted or does not exist. */
  public static PastKeys inHistory(Metastore store, long revision) {
    return new PastKeys(revision, keys -> store.stream(Range.of(keys).at(revision)));
  }
}
