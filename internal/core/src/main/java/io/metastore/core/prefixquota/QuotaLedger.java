package io.metastore.core.prefixquota;

import io.metastore.api.storage.StorageView;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.QuotaCommand;
import io.metastore.core.message.QuotaRecords;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.mvcc.KeyQuotas;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.ReadState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The quotas of a state machine, which live from drain to drain. After a drain that failed, they
 * must be read again. Only the apply thread changes them.
 */
public final class QuotaLedger implements KeyQuotas {
  /** Number of updates after which the whole table is written again. */
  static final int UPDATES_MAX = 512;

  // The accounts whose use the running drain has changed.
  private final List<QuotaAccount> changed = new ArrayList<>();
  private volatile QuotaAccounts accounts;
  // True if the running drain has changed more than the use.
  private boolean replaced;
  // Number of the updates in the store.
  private int updates;

  /** Reads the quotas of a store. */
  public QuotaLedger(StorageView view) {
    accounts = QuotaRows.read(view);
    updates = accounts.all().isEmpty() ? 0 : QuotaRows.countUpdates(view);
  }

  @Override
  public boolean isEmpty() {
    return accounts.all().isEmpty();
  }

  @Override
  public void check(ReadState state, PutRequest put) {
    if (!isEmpty()) {
      QuotaCheck.check(accounts, state, put);
    }
  }

  @Override
  public void check(ReadState state, List<RequestOp> operations) {
    QuotaCheck.check(accounts, state, operations);
  }

  @Override
  public boolean mayRefuse(List<RequestOp> operations, long bytes) {
    return !isEmpty() && QuotaCheck.mayRefuse(accounts, operations, bytes);
  }

  @Override
  public void count(byte[] key, @Nullable KeyRecord previous, @Nullable KeyRecord next) {
    QuotaAccount account = isEmpty() ? null : accounts.innermost(key);
    if (account == null) {
      return;
    }
    int keys = (next == null ? 0 : 1) - (previous == null ? 0 : 1);
    long live = bytes(key, next) - bytes(key, previous);
    long tombstone = next == null ? QuotaAccount.versionBytes(key.length, 0) : 0;
    long history = bytes(key, previous) + tombstone;
    for (; account != null; account = account.outer()) {
      if (account.add(keys, live, history)) {
        changed.add(account);
      }
    }
  }

  private static long bytes(byte[] key, @Nullable KeyRecord record) {
    return record == null ? 0 : QuotaAccount.versionBytes(key.length, record.valueLength());
  }

  @Override
  public void forgetUse() {
    if (!isEmpty()) {
      replace(QuotaCommands.uncounted(accounts.records().build()));
    }
  }

  @Override
  public QuotaResponse.Builder apply(ReadState state, QuotaCommand command) {
    QuotaResponse.Builder response = QuotaResponse.newBuilder();
    switch (command.getChangeCase()) {
      case SET -> {
        replace(QuotaCommands.set(accounts, command.getSet()));
        int position = accounts.position(command.getSet().getPrefix().toByteArray());
        response.addQuotas(accounts.all().get(position).status(state.compactedRevision()));
      }
      case REMOVE -> {
        int position = accounts.position(command.getRemove().getPrefix().toByteArray());
        if (position >= 0) {
          response.addQuotas(accounts.all().get(position).status(state.compactedRevision()));
          replace(accounts.records().removeQuotas(position).build());
        }
      }
      case CORRECT -> replace(QuotaCommands.correct(accounts, command.getCorrect()));
      case CHANGE_NOT_SET ->
          throw new IllegalStateException(
              "a log entry has a command on quotas that this release does not know");
    }
    return response;
  }

  private void replace(QuotaRecords records) {
    accounts = new QuotaAccounts(records);
    changed.clear();
    replaced = true;
  }

  /** Writes what the drain has changed, at its end. */
  public void flush(OverlayView view) {
    if (!replaced && changed.isEmpty()) {
      return;
    }
    if (replaced || updates == UPDATES_MAX) {
      QuotaRecords records = accounts.records().build();
      QuotaRows.write(view, records, updates);
      accounts = new QuotaAccounts(records);
      updates = 0;
    } else {
      QuotaRows.writeUpdate(view, updates++, changed);
    }
    changed.clear();
    replaced = false;
  }
}
