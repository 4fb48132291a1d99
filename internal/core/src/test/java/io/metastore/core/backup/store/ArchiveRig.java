package io.metastore.core.backup.store;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesSnapshots;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.location.Location;
import io.metastore.core.Engines;
import io.metastore.core.Texts;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.PublishedView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Store whose log is archived by hand. Entry {@code n} has two puts, which make the revisions
 * {@code 2n} and {@code 2n + 1}, and the time {@code 1000 n}.
 */
final class ArchiveRig implements AutoCloseable {
  static final long CLUSTER = 3;
  static final long MEMBER = 7;

  final Path archive;
  private final String value;
  private final StorageEngine engine;
  private final StateMachine store;
  private final List<ArchivedEntry> log = new ArrayList<>();

  /**
   * Creates an empty store.
   *
   * @param value value that all entries write first
   */
  ArchiveRig(Path store, Path archive, String value) throws IOException {
    this.archive = archive;
    this.value = value;
    this.engine = Engines.open(store);
    this.store = StateMachine.open(engine, LocalProposals.NONE);
  }

  /** Writes entries up to an index. */
  void writeTo(long last) {
    for (long index = log.size() + 1L; index <= last; index++) {
      write(List.of(Texts.put("key" + index, value), Texts.put("key" + index, "second")));
    }
  }

  /** Writes an entry of one of two members. */
  void write(List<Proposal> proposals) {
    write(proposals, 0);
  }

  /** Writes an entry with a time from its leader. */
  void write(List<Proposal> proposals, long timeMillis) {
    long index = log.size() + 1L;
    byte[] entry = EntryCodec.encode(new EntryCodec.Header(index % 2 + 1, index), proposals);
    append(ByteString.copyFrom(EntryGroup.join(List.of(entry), 1000 * timeMillis)));
  }

  /** Writes an entry with one put at a time. Unless it is timed, only the archive has the time. */
  void writeAt(long timeMillis, boolean timed) {
    write(List.of(Texts.put("key", value)), timed ? timeMillis : 0);
    log.add(log.removeLast().toBuilder().setTimeMillis(timeMillis).build());
  }

  /** Archives entries of {@link #writeAt} as one part, which is complete up to a time. */
  void partUntil(ArchiveSeries series, int after, int last, long timeMillis) throws IOException {
    LogPosition start = series.complete().orElse(LogPosition.getDefaultInstance());
    try (SeriesWriter writer = new SeriesWriter(series, MEMBER, start, archive)) {
      for (ArchivedEntry entry : log.subList(after, last)) {
        writer.add(entry);
      }
      writer.finish(last + 1L, timeMillis);
    }
  }

  /** Writes an entry again, as a member does that does not know whether it is in the log. */
  void repeat(long index) {
    append(log.get((int) index - 1).getGroup());
  }

  private void append(ByteString group) {
    long index = log.size() + 1L;
    log.add(
        ArchivedEntry.newBuilder()
            .setIndex(index)
            .setTerm(1)
            .setTimeMillis(time(index))
            .setGroup(group)
            .build());
    var _ =
        store.apply(List.of(new Commit(index, 1, EntryGroup.split(group.asReadOnlyByteBuffer()))));
  }

  static long time(long index) {
    return 1000 * index;
  }

  static long revision(long index) {
    return 2 * index + 1;
  }

  ArchiveSeries begin() throws IOException {
    return ArchiveSeries.begin(
        Location.of(archive), CLUSTER, MEMBER, Instant.ofEpochMilli(log.size()));
  }

  /** Archives a snapshot of the present store. */
  void snapshot(ArchiveSeries series) throws IOException {
    snapshot(series, time(log.size()));
  }

  /** Archives a snapshot of the present store, with the time that a clock shows. */
  void snapshot(ArchiveSeries series, long timeMillis) throws IOException {
    try (PublishedView view = store.acquire()) {
      var _ =
          new SeriesSnapshots(series, MEMBER)
              .add(new StoreSource(view, CLUSTER).forArchive(timeMillis));
    }
  }

  /** Archives the entries after one index and up to another as one part. */
  void part(ArchiveSeries series, long member, long after, long last) throws IOException {
    LogPosition.Builder start =
        LogPosition.newBuilder()
            .setIndex(after)
            .setRevision(revision(after))
            .setTimeMillis(time(after));
    if (after > 0) {
      start.setHash(SeriesWriter.hash(log.get((int) after - 1).getGroup()));
    }
    try (SeriesWriter writer = new SeriesWriter(series, member, start.build(), archive)) {
      for (ArchivedEntry entry : log.subList((int) after, (int) last)) {
        writer.add(entry);
      }
      writer.finish(revision(last), time(last));
    }
  }

  @Override
  public void close() {
    store.close();
    engine.close();
  }
}
