package io.metastore.core.auth;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.StorageView;
import io.metastore.core.mvcc.LeaseTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Finds out whether a lease has <em>foreign</em> keys: keys outside a user's permissions.
 *
 * <p>A search reads only the gaps between the permissions. So it passes neither the user's own keys
 * nor the rows of those that were deleted, which an engine may keep for a while. An instance also
 * remembers its answers and keeps them up to date, so that the next put with the lease reads
 * nothing. An answer is the same with and without an instance.
 *
 * <p>An instance belongs to the apply thread.
 */
public final class ForeignKeys {
  /** Number of permissions up to which each gap between them gets a scan of its own. */
  private static final int FEW_INTERVALS = 16;

  private static final int LEASES_MAX = 1024;
  private static final int ANSWERS_PER_LEASE_MAX = 16;

  /** Number of a lease's keys outside a set. */
  private static final class Answer {
    final KeySet granted;
    // False if there may be more keys than counted.
    final boolean exact;
    // Belongs to the apply thread.
    long keys;

    Answer(KeySet granted, boolean found) {
      this.granted = granted;
      exact = !found;
      keys = found ? 1 : 0;
    }
  }

  // By the id of the lease. The least recently used lease is first.
  private final SequencedMap<Long, List<Answer>> answers = new LinkedHashMap<>(16, 0.75f, true);

  /** Creates an instance without answers. */
  public ForeignKeys() {}

  /** Returns true if a lease has a key outside a set. Runs on any thread that holds the view. */
  static boolean search(StorageView view, long lease, KeySet granted) {
    boolean few = granted.intervals().size() <= FEW_INTERVALS;
    Optional<KeyRange> gap = granted.gapFrom(new byte[0]);
    while (gap.isPresent()) {
      // Among many permissions, the lease's next key tells which gaps need no scan.
      KeyRange searched = few ? gap.get() : KeyRange.from(gap.get().from());
      Optional<byte[]> key = LeaseTable.firstKey(view, lease, searched);
      if (key.isPresent() && !granted.contains(key.get())) {
        return true;
      }
      gap = key.or(searched::to).flatMap(granted::gapFrom);
    }
    return false;
  }

  /** Like {@link #search}, on the view of the running drain. */
  boolean exist(StorageView view, long lease, KeySet granted) {
    List<Answer> known = answers.computeIfAbsent(lease, id -> new ArrayList<>(1));
    if (answers.size() > LEASES_MAX) {
      answers.pollFirstEntry();
    }
    for (Answer answer : known) {
      // A user's sets stay the same objects until users or roles change.
      if (answer.granted == granted) {
        return answer.keys > 0;
      }
    }
    boolean found = search(view, lease, granted);
    if (known.size() == ANSWERS_PER_LEASE_MAX) {
      known.removeFirst();
    }
    known.add(new Answer(granted, found));
    return found;
  }

  /** Follows the changes of the leases' keys in a drain. */
  void follow(LeaseTable leases, StorageView view) {
    leases.reportTo(
        new LeaseTable.Listener() {
          @Override
          public void changing(long lease, byte[] key, boolean attached) {
            count(view, lease, key, attached);
          }

          @Override
          public void revoked(long lease) {
            answers.remove(lease);
          }
        });
  }

  private void count(StorageView view, long lease, byte[] key, boolean attached) {
    List<Answer> known = answers.isEmpty() ? null : answers.get(lease);
    if (known == null) {
      return;
    }
    for (Answer answer : known) {
      // The record of a migrated key may name a lease to which the key is not attached.
      if (!answer.granted.contains(key) && LeaseTable.isAttached(view, lease, key) != attached) {
        answer.keys += attached ? 1 : -1;
      }
    }
    known.removeIf(answer -> answer.keys == 0 && !answer.exact);
  }

  /** Forgets all answers. Needed when the store changes in another way than by a drain. */
  public void clear() {
    answers.clear();
  }
}
