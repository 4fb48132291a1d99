package io.metastore.core.origin;

import com.google.protobuf.CodedOutputStream;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.member.MemberTable;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.ClockRecord;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.RecordedUser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writer of the {@linkplain OriginRows origins}. It keeps the newest page and the users of its
 * epoch, so a write reads nothing. After a failed drain it must be replaced. Belongs to one thread.
 */
public final class OriginWriter {
  private static final int SLOT_BYTES_MAX = 1 + 10 + Long.BYTES;

  private final Map<String, Integer> users = new TreeMap<>();
  private final byte[] page = new byte[OriginRows.PAGE_REVISIONS * SLOT_BYTES_MAX];
  private int pageBytes;
  private boolean pageChanged;
  // The last revision that has an origin, and its time; 0 if there is none.
  private long last;
  private long lastMicros;
  private long positionMicros;
  private boolean recording;
  private ClockRecord clock = ClockRecord.getDefaultInstance();

  /** Creates the writer for a store without origins. */
  public OriginWriter() {}

  /** Returns the writer that continues after the newest revision of a store. */
  public static OriginWriter after(ReadState state) {
    OriginWriter writer = new OriginWriter();
    writer.recording = isRecorded(state.view());
    writer.clock = ClockDoubts.stored(state.view());
    OriginReader reader = new OriginReader(state);
    writer.lastMicros = reader.timeMicros(state.revisionToRead());
    reader.find(state.revisionToRead()).ifPresent(newest -> writer.load(state.view(), newest));
    return writer;
  }

  private void load(StorageView view, OriginRecord newest) {
    last = newest.getRevision();
    byte[] stored = view.get(Keyspace.META, StoreMeta.whenKey(OriginRows.page(last))).orElseThrow();
    pageBytes = stored.length;
    System.arraycopy(stored, 0, page, 0, pageBytes);
    KeyRange epoch =
        KeyRange.of(StoreMeta.whoKey(OriginRows.epoch(last)), StoreMeta.whoKey(Long.MAX_VALUE));
    try (Cursor names = view.scan(Keyspace.META, epoch, ScanDirection.FORWARD)) {
      while (names.next()) {
        users.put(new String(names.value(), StandardCharsets.UTF_8), users.size());
      }
    }
  }

  /** A new cluster may take writes before it has its version, which precedes its members. */
  private static boolean isRecorded(StorageView view) {
    return StoredVersion.of(view).getNumber() >= ClusterVersion.V4.number()
        || MemberTable.list(view).isEmpty();
  }

  /** Begins a position of the log, whose time may be 0 for unknown. */
  public void begin(long timeMicros, MvccWriter writer) {
    positionMicros = timeMicros;
    if (ClockDoubts.isNews(clock, lastMicros, timeMicros)) {
      flush(writer.view());
      store(
          writer.view(),
          ClockDoubts.after(clock, new OriginReader(writer), lastMicros, timeMicros));
    }
  }

  private void store(OverlayView view, ClockRecord record) {
    clock = record;
    view.put(Keyspace.META, StoreMeta.CLOCK_KEY, record.toByteArray());
  }

  /**
   * Records the revision that a proposal has made, if any.
   *
   * @param before the store's revision before the proposal
   */
  public void executed(Proposal proposal, long before, MvccWriter writer) {
    long time = Math.max(positionMicros, lastMicros);
    if (proposal.hasMember()) {
      recording = isRecorded(writer.view());
      if (!recording && last != 0) {
        discard(writer.view());
      }
    } else if (recording && time > 0 && writer.revision() != before && !proposal.hasMirror()) {
      // Of all revokes, only the leader's are bound to a term.
      long lease = proposal.getOnlyInTerm() == 0 ? 0 : proposal.getLeaseRevoke().getID();
      add(writer.view(), writer.revision(), time, RecordedUser.of(proposal.getUser()), lease);
    }
  }

  /** Removes the first origins of a new cluster that has a founder of an earlier release. */
  private void discard(OverlayView view) {
    List<byte[]> rows = new ArrayList<>();
    OriginRows.obsolete(view, 0, Long.MAX_VALUE, rows::add);
    rows.forEach(row -> view.delete(Keyspace.META, row));
    last = 0;
    lastMicros = 0;
    pageChanged = false;
  }

  /** Adds an origin from a backup. Returns false if it does not follow the last one. */
  public boolean restore(OverlayView view, OriginRecord origin) {
    long revision = origin.getRevision();
    if (revision > last + 1 && RevisionGaps.of(view).lastWritten(revision - 1) == last) {
      flush(view);
      last = 0;
    }
    if ((last != 0 && revision != last + 1) || origin.getTimeMicros() < Math.max(1, lastMicros)) {
      return false;
    }
    add(view, revision, origin.getTimeMicros(), origin.getUser(), origin.getExpiredLease());
    return true;
  }

  /** Ends a restore. The record of the clock goes with the origins. */
  public void finishRestore(OverlayView view, ClockRecord record) {
    flush(view);
    if (last != 0 && record.getSerializedSize() > 0) {
      store(view, record);
    }
  }

  private void add(OverlayView view, long revision, long timeMicros, String user, long lease) {
    if (last != 0 && revision != last + 1) {
      throw new IllegalStateException("the origin of revision " + revision + " follows " + last);
    }
    if (last == 0 || revision == OriginRows.epoch(revision)) {
      users.clear();
    }
    int slot = (int) (revision % OriginRows.PAGE_REVISIONS);
    long since = lastMicros;
    if (last == 0 || slot == 0) {
      flush(view);
      Arrays.fill(page, 0, slot, (byte) OriginRows.UNKNOWN);
      pageBytes = slot;
      since = 0;
    }
    CodedOutputStream out = CodedOutputStream.newInstance(page, pageBytes, SLOT_BYTES_MAX);
    try {
      out.writeUInt32NoTag(lease != 0 ? OriginRows.EXPIRY : kind(view, revision, user));
      out.writeUInt64NoTag(timeMicros - since);
      if (lease != 0) {
        out.writeFixed64NoTag(lease);
      }
    } catch (IOException e) {
      throw new IllegalStateException("an origin exceeds " + SLOT_BYTES_MAX + " bytes", e);
    }
    pageBytes += out.getTotalBytesWritten();
    pageChanged = true;
    last = revision;
    lastMicros = timeMicros;
  }

  private int kind(OverlayView view, long revision, String user) {
    if (user.isEmpty()) {
      return OriginRows.NO_USER;
    }
    Integer number = users.get(user);
    if (number == null) {
      number = users.size();
      users.put(user, number);
      byte[] key = StoreMeta.whoKey(OriginRows.epoch(revision) + number);
      view.put(Keyspace.META, key, user.getBytes(StandardCharsets.UTF_8));
    }
    return OriginRows.FIRST_USER + number;
  }

  /** Writes the newest page, at the end of a drain. */
  public void flush(OverlayView view) {
    if (pageChanged) {
      byte[] key = StoreMeta.whenKey(OriginRows.page(last));
      view.put(Keyspace.META, key, Arrays.copyOf(page, pageBytes));
      pageChanged = false;
    }
  }
}
