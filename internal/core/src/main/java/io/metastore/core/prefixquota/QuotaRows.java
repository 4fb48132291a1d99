package io.metastore.core.prefixquota;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.QuotaRecords;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoredMessages;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Stored form of the quotas, in META. Stateless.
 *
 * <p>One row has the whole table. Each later drain adds one numbered <em>update</em> with the use
 * of the quotas that it has changed, because a row for each quota would cost each put another row.
 * The rows depend on how many entries a member applies at once, but the table that they give does
 * not.
 */
public final class QuotaRows {
  private QuotaRows() {}

  /** Returns true if the store has ever had a quota. */
  public static boolean exist(StorageView view) {
    return view.getPrefix(Keyspace.META, StoreMeta.QUOTAS_KEY, 1).isPresent();
  }

  /** Returns the limits beside their use, in the order of the prefixes. */
  public static List<QuotaStatus> list(ReadState state) {
    return read(state.view()).all().stream()
        .map(account -> account.status(state.compactedRevision()))
        .toList();
  }

  /** Returns the table, for a backup. It has no field if the store has never had a quota. */
  public static QuotaRecords records(StorageView view) {
    return read(view).records().build();
  }

  static QuotaAccounts read(StorageView view) {
    QuotaAccounts accounts =
        new QuotaAccounts(
            view.get(Keyspace.META, StoreMeta.QUOTAS_KEY)
                .map(row -> StoredMessages.decode(QuotaRecords.parser(), row, "the quota table"))
                .orElse(QuotaRecords.getDefaultInstance()));
    if (!accounts.all().isEmpty()) {
      try (Cursor updates = updates(view)) {
        while (updates.next()) {
          for (ByteBuffer row = ByteBuffer.wrap(updates.value()); row.hasRemaining(); ) {
            accounts.all().get(row.getChar()).readUse(row);
          }
        }
      }
    }
    return accounts;
  }

  /** Returns the number of updates. */
  static int countUpdates(StorageView view) {
    int count = 0;
    try (Cursor updates = updates(view)) {
      while (updates.next()) {
        count++;
      }
    }
    return count;
  }

  private static Cursor updates(StorageView view) {
    KeyRange rows =
        KeyRange.of(StoreMeta.quotaUpdateKey(0), StoreMeta.quotaUpdateKey(Integer.MAX_VALUE));
    return view.scan(Keyspace.META, rows, ScanDirection.FORWARD);
  }

  /**
   * Writes the whole table.
   *
   * @param updates number of the updates in the view, which are removed
   */
  public static void write(OverlayView view, QuotaRecords records, int updates) {
    view.put(Keyspace.META, StoreMeta.QUOTAS_KEY, records.toByteArray());
    for (int number = 0; number < updates; number++) {
      view.delete(Keyspace.META, StoreMeta.quotaUpdateKey(number));
    }
  }

  /** Makes a store that no member runs on count its quotas again, because it has lost keys. */
  public static void forgetUse(StorageEngine engine) {
    WriteBatch batch = new WriteBatch();
    try (StorageView view = engine.view()) {
      if (!exist(view)) {
        return;
      }
      QuotaRecords uncounted = QuotaCommands.uncounted(records(view));
      batch.put(Keyspace.META, StoreMeta.QUOTAS_KEY, uncounted.toByteArray());
      IntStream.range(0, countUpdates(view))
          .forEach(number -> batch.delete(Keyspace.META, StoreMeta.quotaUpdateKey(number)));
    }
    engine.commit(batch);
  }

  static void writeUpdate(OverlayView view, int number, List<QuotaAccount> changed) {
    ByteBuffer row =
        ByteBuffer.allocate(changed.size() * (Character.BYTES + QuotaAccount.USE_BYTES));
    changed.forEach(account -> account.writeUse(row.putChar((char) account.index())));
    view.put(Keyspace.META, StoreMeta.quotaUpdateKey(number), row.array());
  }
}
