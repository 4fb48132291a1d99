package io.metastore.core.mvcc;

import io.metastore.api.storage.StorageView;
import io.metastore.core.message.RevisionGap;
import java.util.List;

/**
 * Revisions that a store has {@linkplain RevisionJump jumped} over. A lost cluster may have given
 * them out, so they count as compacted. Immutable.
 *
 * <pre>
 *   written   1 … 40              9001 … 9020
 *   gap              41 … 8999                     the store at 9000 is the store at 40
 * </pre>
 *
 * <p><b>A client that has seen no lost revision is served as by a store without the gap.</b> Its
 * watch from 41 goes on at 9001, and its compaction at 9020 - 30 keeps 30 writes. <b>A read at a
 * lost revision fails, and so does a watch that goes on after one.</b>
 *
 * @param gaps the oldest first
 */
public record RevisionGaps(List<RevisionGap> gaps) {
  /** Returns the gaps of a store. */
  public static RevisionGaps of(StorageView view) {
    return new RevisionGaps(StoredDescent.of(view).getGapsList());
  }

  /** Returns true if a revision is below the compaction mark, or in a gap. */
  public static boolean isCompacted(ReadState state, long revision) {
    return revision < state.compactedRevision()
        || (revision < state.revisionToRead() && of(state.view()).skip(revision) != revision);
  }

  /** Returns the end of the gap that a revision is in, or else that revision. */
  public long skip(long revision) {
    for (RevisionGap gap : gaps) {
      if (revision > gap.getFrom() && revision < gap.getTo()) {
        return gap.getTo();
      }
    }
    return revision;
  }

  /** Returns the revision of the first write after a revision that is in no gap. */
  public long next(long revision) {
    long last = revision;
    for (RevisionGap gap : gaps) {
      if (last == gap.getFrom()) {
        last = gap.getTo();
      }
    }
    return last + 1;
  }

  /** Returns the number of writes after a revision, up to the store's newest one. */
  public long writesAfter(long revision, long newest) {
    long writes = newest - revision;
    for (RevisionGap gap : gaps) {
      writes -= Math.max(0, gap.getTo() - Math.max(revision, gap.getFrom()));
    }
    return writes;
  }

  /** Returns the revision that is a number of writes before the store's newest one. */
  public long back(long newest, long writes) {
    long revision = newest - writes;
    for (RevisionGap gap : gaps.reversed()) {
      if (revision > 0 && revision < gap.getTo()) {
        revision -= gap.getTo() - gap.getFrom();
      }
    }
    return revision;
  }

  /** Returns the newest revision up to a given one that no jump has made or passed. */
  public long lastWritten(long revision) {
    long written = revision;
    for (RevisionGap gap : gaps.reversed()) {
      if (written > gap.getFrom() && written <= gap.getTo()) {
        written = gap.getFrom();
      }
    }
    return written;
  }
}
