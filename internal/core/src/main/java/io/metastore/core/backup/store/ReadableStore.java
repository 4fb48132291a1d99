package io.metastore.core.backup.store;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.apply.AppliedEntries;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.mirror.MirrorTable;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.LeaseRecord;
import io.metastore.core.mvcc.LeaseTable;
import io.metastore.core.mvcc.LogCursor;
import io.metastore.core.mvcc.LogEntry;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.mvcc.SeparateValues;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.mvcc.VersionKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Copy of what can still be read of a damaged store: its present keys, leases and users, without
 * the history. Belongs to one thread.
 */
public final class ReadableStore {
  private static final long UNKNOWN_KEYS = -1;

  private final PublishedView damaged;
  private final Function<byte[], String> names;
  private final Consumer<String> missing;
  // Number of keys that were reported as missing, each by its name.
  private long named;

  /**
   * Prepares a copy.
   *
   * @param names returns a key as text for people
   * @param missing gets a phrase for each thing that the copy lacks
   */
  public ReadableStore(
      PublishedView damaged, Function<byte[], String> names, Consumer<String> missing) {
    this.damaged = damaged;
    this.names = names;
    this.missing = missing;
  }

  /** Returns a state for a store that has lost its own, with the revision of its newest key. */
  public static StoreState stateOfKeys(StorageView view) throws IOException {
    LongAccumulator revision = new LongAccumulator(Math::max, 1);
    var _ =
        ReadableRows.scan(
            view,
            Keyspace.CURRENT,
            (key, record) -> revision.accumulate(KeyRecord.decode(record).modRevision().main()));
    return new StoreState(0, 0, revision.get(), revision.get(), UNKNOWN_KEYS, 0);
  }

  /** Writes the copy into an empty engine, which can then apply later entries of the log. */
  public void copyTo(StorageEngine engine) throws IOException {
    long revision = damaged.state().revision();
    BackupHeader header =
        header().toBuilder().setCompactedRevision(revision).setPurgedRevision(revision).build();
    try (StoreWriter writer = new StoreWriter(engine, header)) {
      copyLeases(writer);
      List<KeyRange> gaps =
          ReadableRows.scan(
              damaged.view(), Keyspace.CURRENT, (key, record) -> copy(key, record, writer));
      List<KeyRange> wide = gaps.stream().filter(gap -> !ReadableRows.isOneKey(gap)).toList();
      Set<byte[]> keys = knownKeys(wide);
      gaps.stream().filter(ReadableRows::isOneKey).forEach(gap -> keys.add(gap.from()));
      copyByName(keys, writer);
      StoreState copied = writer.finish();
      long unnamed = damaged.keys() - copied.keys() - named;
      String where = wide.stream().map(this::describe).collect(Collectors.joining(","));
      if (unnamed > 0) {
        missing.accept((unnamed == 1 ? "1 key" : unnamed + " keys") + where);
      } else if (damaged.keys() == UNKNOWN_KEYS && !wide.isEmpty()) {
        missing.accept("perhaps keys" + where);
      }
      engine.commit(MirrorTable.restoring(header.getMirror(), copied));
    }
    engine.commit(AppliedEntries.restoring(header.getAppliedOriginsList()));
  }

  private String describe(KeyRange gap) {
    // A gap begins with the last readable key and a zero byte.
    byte[] from = gap.from();
    byte[] before =
        from.length > 0 && from[from.length - 1] == 0 ? Arrays.copyOf(from, from.length - 1) : from;
    return " between "
        + (before.length == 0 ? "the beginning" : names.apply(before))
        + " and "
        + gap.to().map(names).orElse("the end");
  }

  /** Reads the small tables. One that is damaged counts as empty. */
  private BackupHeader header() {
    Tables tables = new Tables(damaged.view());
    while (true) {
      try (PublishedView view = new PublishedView(damaged.state(), tables)) {
        return new StoreSource(view, 0).forArchive(0).withoutOrigins().header();
      } catch (StorageException e) {
        if (!tables.damaged.add(tables.lastRead)) {
          throw e;
        }
        missing.accept(
            tables.lastRead == Keyspace.AUTH
                ? "all users and roles, so authentication is off"
                : "the internal table " + tables.lastRead);
      }
    }
  }

  private void copyLeases(StoreWriter writer) throws IOException {
    List<LeaseRecord> leases = new ArrayList<>();
    try {
      LeaseTable.forEach(damaged.view(), leases::add);
    } catch (StorageException e) {
      missing.accept(
          "all leases but " + leases.size() + ", so the keys of the others never expire");
    }
    for (LeaseRecord lease : leases) {
      writer.lease(StoreSource.lease(lease));
    }
  }

  private void copy(byte[] key, byte[] encoded, StoreWriter writer) throws IOException {
    KeyRecord record = KeyRecord.decode(encoded);
    // A later record is of an unfinished drain, which the log repeats.
    if (record.modRevision().main() > damaged.state().revision()) {
      return;
    }
    byte[] whole;
    try {
      whole = SeparateValues.inline(damaged.view(), key, record);
    } catch (StorageException e) {
      lost(key);
      return;
    }
    writer.version(StoreSource.version(new VersionKey(key, record.modRevision()), whole));
  }

  private void lost(byte[] key) {
    missing.accept("the key " + names.apply(key));
    named++;
  }

  /**
   * Gets the known keys of the gaps. A scan fails if any file is damaged in its range, but a get
   * needs only the file with its key.
   */
  private void copyByName(Set<byte[]> keys, StoreWriter writer) throws IOException {
    for (byte[] key : keys) {
      Optional<byte[]> record = Optional.empty();
      try {
        record = damaged.view().get(Keyspace.CURRENT, key);
      } catch (StorageException e) {
        lost(key);
      }
      if (record.isPresent()) {
        copy(key, record.get(), writer);
      }
    }
  }

  /** Returns the keys in gaps that the history names. */
  private Set<byte[]> knownKeys(List<KeyRange> gaps) {
    Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    Revision end = new Revision(damaged.state().revision() + 1, 0);
    try (LogCursor changes = new LogCursor(damaged.view(), new Revision(0, 0), end)) {
      while (!gaps.isEmpty() && changes.next()) {
        LogEntry change = changes.entry();
        if (change.delete()) {
          keys.remove(change.key());
        } else if (gaps.stream().anyMatch(gap -> gap.contains(change.key()))) {
          keys.add(change.key());
        }
      }
    } catch (StorageException e) {
      return keys; // the others are reported as a number
    }
    return keys;
  }

  /** View in which some keyspaces are empty. Does not own the view that it reads. */
  private static final class Tables implements StorageView {
    private static final KeyRange NOTHING = KeyRange.of(new byte[0], new byte[0]);

    private final StorageView view;
    private final Set<Keyspace> damaged = EnumSet.noneOf(Keyspace.class);
    private Keyspace lastRead = Keyspace.META;

    Tables(StorageView view) {
      this.view = view;
    }

    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      lastRead = keyspace;
      return damaged.contains(keyspace) ? Optional.empty() : view.get(keyspace, key);
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      lastRead = keyspace;
      return view.scan(keyspace, damaged.contains(keyspace) ? NOTHING : range, direction);
    }

    @Override
    public void close() {}
  }
}
