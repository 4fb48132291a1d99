package io.metastore.core.origin;

import com.google.protobuf.CodedInputStream;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.StoreMeta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reader of the {@linkplain OriginRows origins} in a view. It keeps the last page, so revisions in
 * order are cheap. Belongs to one thread.
 */
public final class OriginReader {
  private final ReadState state;
  private final Map<Long, String> users = new TreeMap<>();
  private final RevisionGaps gaps;
  private long page = -1;
  private List<Optional<OriginRecord>> slots = List.of();

  /** Creates a reader of a state, which the caller holds. */
  public OriginReader(ReadState state) {
    this.state = state;
    this.gaps = RevisionGaps.of(state.view());
  }

  /** Returns the origin of a revision; empty if it is unknown or compacted. */
  public Optional<OriginRecord> find(long revision) {
    if (revision < oldestReadable() || revision > state.revisionToRead()) {
      return Optional.empty();
    }
    if (page != OriginRows.page(revision)) {
      page = OriginRows.page(revision);
      users.clear();
      slots = row(StoreMeta.whenKey(page)).map(this::decode).orElse(List.of());
    }
    int slot = (int) (revision % OriginRows.PAGE_REVISIONS);
    return slot < slots.size() ? slots.get(slot) : Optional.empty();
  }

  /** Returns the time of the last write up to a revision; 0 if it is unknown or compacted. */
  public long timeMicros(long revision) {
    return find(gaps.lastWritten(revision)).map(OriginRecord::getTimeMicros).orElse(0L);
  }

  /**
   * Returns the first readable revision that is later than a time, or else the one after the
   * newest. This is a binary search: times never decrease, and unknown ones precede all others.
   */
  public long firstAfter(long timeMicros) {
    long low = oldestReadable();
    long high = state.revisionToRead() + 1;
    while (low < high) {
      long middle = low + (high - low) / 2;
      if (timeMicros(middle) > timeMicros) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private long oldestReadable() {
    return Math.max(1, state.compactedRevision());
  }

  private Optional<byte[]> row(byte[] key) {
    return state.view().get(Keyspace.META, key);
  }

  private List<Optional<OriginRecord>> decode(byte[] encoded) {
    List<Optional<OriginRecord>> decoded = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    long time = 0;
    try {
      for (long revision = page * OriginRows.PAGE_REVISIONS; !in.isAtEnd(); revision++) {
        int kind = in.readUInt32();
        if (kind == OriginRows.UNKNOWN) {
          decoded.add(Optional.empty());
          continue;
        }
        time += in.readUInt64();
        var origin = OriginRecord.newBuilder().setRevision(revision).setTimeMicros(time);
        if (kind == OriginRows.EXPIRY) {
          origin.setExpiredLease(in.readFixed64());
        } else if (kind != OriginRows.NO_USER) {
          long user = OriginRows.epoch(revision) + kind - OriginRows.FIRST_USER;
          origin.setUser(users.computeIfAbsent(user, this::name));
        }
        decoded.add(Optional.of(origin.build()));
      }
    } catch (IOException e) {
      throw new StorageException("page " + page + " of the origins is damaged", e);
    }
    return decoded;
  }

  private String name(long user) {
    return row(StoreMeta.whoKey(user))
        .map(name -> new String(name, StandardCharsets.UTF_8))
        .orElseThrow(() -> new StorageException("user " + user + " of the origins is missing"));
  }
}
