package io.metastore.core.prefixquota;

import io.metastore.core.message.QuotaRecord;
import io.metastore.core.message.QuotaRecords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All quotas of a store, in the order of their prefixes. Any thread may search them.
 *
 * <p>Everything that sorts between a key and one of its prefixes has that prefix too. So the quotas
 * of a key are among the last quota before the key and the outer quotas of that one:
 *
 * <pre>
 *   quotas   /a/   /a/b/   /c/        the key /a/x follows /a/b/, whose outer quota /a/ covers it
 * </pre>
 */
final class QuotaAccounts {
  private final List<QuotaAccount> accounts = new ArrayList<>();
  private final byte[][] prefixes;
  private final long lastSerial;

  QuotaAccounts(QuotaRecords records) {
    lastSerial = records.getLastSerial();
    QuotaAccount last = null;
    for (QuotaRecord record : records.getQuotasList()) {
      QuotaAccount outer = covering(last, record.getLimits().getPrefix().toByteArray());
      last = new QuotaAccount(record, accounts.size(), outer);
      accounts.add(last);
    }
    prefixes = accounts.stream().map(QuotaAccount::prefix).toArray(byte[][]::new);
  }

  private static @Nullable QuotaAccount covering(@Nullable QuotaAccount before, byte[] key) {
    QuotaAccount account = before;
    while (account != null && !account.covers(key)) {
      account = account.outer();
    }
    return account;
  }

  List<QuotaAccount> all() {
    return accounts;
  }

  /** Returns the quota of a key with the longest prefix. Its outer quotas are the key's others. */
  @Nullable QuotaAccount innermost(byte[] key) {
    int found = position(key);
    int before = found >= 0 ? found : -found - 2;
    return before < 0 ? null : covering(accounts.get(before), key);
  }

  /** Returns the position of a prefix, in the way of {@link Arrays#binarySearch}. */
  int position(byte[] prefix) {
    return Arrays.binarySearch(prefixes, prefix, Arrays::compareUnsigned);
  }

  /** Returns the quotas with their present use. */
  QuotaRecords.Builder records() {
    QuotaRecords.Builder records = QuotaRecords.newBuilder().setLastSerial(lastSerial);
    accounts.forEach(account -> records.addQuotas(account.record()));
    return records;
  }
}
