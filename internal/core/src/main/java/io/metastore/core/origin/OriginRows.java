package io.metastore.core.origin;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.mvcc.StoreMeta;
import java.util.List;
import java.util.function.Consumer;

/**
 * Layout of the origins in META. A page has {@value #PAGE_REVISIONS} revisions, whatever drains
 * made them. The pages of an epoch, which has {@value #EPOCH_REVISIONS} revisions, share a table of
 * users, so that a long name costs no more than a short one, and is removed with its history.
 *
 * <pre>
 *   "when" revision / 64                    a slot for each revision, up to the newest
 *   "who"  first revision of epoch + n      the name of the epoch's user n, in UTF-8
 *
 *   slot = 0                    unknown
 *          1     time           no user
 *          2     time  lease    expiry of a lease
 *          3 + n time           user n
 * </pre>
 *
 * <p>The time is in microseconds since the page's last known time, or else since 1970. The lease is
 * a fixed64, and the other numbers of a slot are varints. Stateless.
 */
public final class OriginRows {
  /** Few, because each drain writes the newest page again. */
  static final int PAGE_REVISIONS = 64;

  static final int EPOCH_REVISIONS = 1 << 16;

  static final int UNKNOWN = 0;
  static final int NO_USER = 1;
  static final int EXPIRY = 2;
  static final int FIRST_USER = 3;

  private OriginRows() {}

  static long page(long revision) {
    return revision / PAGE_REVISIONS;
  }

  /** Returns the first revision of a revision's epoch. */
  static long epoch(long revision) {
    return revision - revision % EPOCH_REVISIONS;
  }

  /**
   * Passes the keys of the rows that only revisions before {@code to} need.
   *
   * @param from the {@code to} of an earlier call whose rows are removed, or 0
   */
  public static void obsolete(StorageView view, long from, long to, Consumer<byte[]> keys) {
    for (KeyRange range :
        List.of(
            KeyRange.of(StoreMeta.whenKey(page(from)), StoreMeta.whenKey(page(to))),
            KeyRange.of(StoreMeta.whoKey(epoch(from)), StoreMeta.whoKey(epoch(to))))) {
      try (Cursor rows = view.scan(Keyspace.META, range, ScanDirection.FORWARD)) {
        while (rows.next()) {
          keys.accept(rows.key());
        }
      }
    }
  }
}
