package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.core.message.KeyValue;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reader of the history in its order. The LOG keyspace contains the keys that each revision
 * changed; VERSIONS and CURRENT contain their records. The record of an event is read when it is
 * needed, so the caller must hold the view for as long as it uses the events.
 *
 * <p>A reader and its events belong to one thread. With some engines a scan is a long native call.
 */
public final class ChangeLog implements AutoCloseable {
  private final ReadState state;
  private final LogCursor entries;
  // True if the last record was in VERSIONS. The next record is looked for in the same keyspace
  // first: changes that are close in time were mostly either all overwritten, or not at all.
  // The threads of a prefetch share this guess.
  private volatile boolean overwritten;

  private ChangeLog(ReadState state, Revision from) {
    this.state = state;
    this.entries = new LogCursor(state.view(), from, new Revision(state.revisionToRead() + 1, 0));
  }

  /** Opens the history from a change on, which is not below the compaction mark. */
  public static ChangeLog open(ReadState state, Revision from) {
    return new ChangeLog(state, from);
  }

  /** Returns the next event; null after the last one of the view's revision. */
  public @Nullable KeyEvent next() {
    return entries.next() ? new Logged(entries.entry()) : null;
  }

  /** Ends the scan. The events remain usable. */
  @Override
  public void close() {
    entries.close();
  }

  /** Event from the LOG keyspace. */
  private final class Logged extends KeyEvent {
    private final @Nullable Revision replaced;

    Logged(LogEntry entry) {
      super(entry.key(), entry.revision(), !entry.delete());
      this.replaced = entry.replaced().orElse(null);
    }

    @Override
    KeyValue written() {
      return withValue(record());
    }

    private KeyValue withValue(KeyRecord record) {
      return SeparateValues.keyValue(state.view(), key(), record);
    }

    private KeyRecord record() {
      boolean inVersions = overwritten;
      Optional<KeyRecord> record = lookUp(inVersions);
      if (record.isEmpty()) {
        overwritten = !inVersions;
        record = lookUp(!inVersions);
      }
      return record.orElseThrow(
          () ->
              new IllegalStateException(
                  "the record of the put at %s in LOG is missing; compacted at %d"
                      .formatted(revision(), state.compactedRevision())));
    }

    private Optional<KeyRecord> lookUp(boolean inVersions) {
      return inVersions
          ? version(revision())
          : state
              .view()
              .get(Keyspace.CURRENT, key())
              .map(KeyRecord::decode)
              .filter(newest -> newest.modRevision().equals(revision()));
    }

    private Optional<KeyRecord> version(Revision revision) {
      return state
          .view()
          .get(Keyspace.VERSIONS, VersionKey.encode(key(), revision))
          .filter(encoded -> !KeyRecord.isTombstone(encoded))
          .map(KeyRecord::decode);
    }

    @Override
    Optional<KeyValue> previous() {
      // Only a record that a client could read: not one below the compaction mark, even if it still
      // exists.
      long before = revision().main() - 1;
      if (before < state.compactedRevision()) {
        return Optional.empty();
      }
      // The replaced version is the wanted one, unless this revision changed the key before.
      return Optional.ofNullable(replaced)
          .filter(version -> version.main() <= before)
          .flatMap(this::version)
          .or(() -> HistoryScan.find(state.view(), key(), before))
          .map(this::withValue);
    }
  }
}
