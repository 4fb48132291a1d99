package io.metastore.core.prefixquota;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.QuotaCorrection;
import io.metastore.core.message.QuotaCorrections;
import io.metastore.core.message.QuotaCounters;
import io.metastore.core.message.QuotaRecord;
import io.metastore.core.message.QuotaRecords;
import io.metastore.core.message.QuotaSetRequest;
import java.util.Map;
import java.util.TreeMap;

/** Changes of the table of quotas. Each returns the new table. Stateless. */
public final class QuotaCommands {
  // Both bound the row of the table. Another value needs a new cluster version.
  static final int QUOTAS_MAX = 2000;
  static final int PREFIX_BYTES_MAX = 256;

  private QuotaCommands() {}

  /** Throws {@code QUOTA_INVALID} for a quota that no store accepts. */
  public static void check(QuotaSetRequest request) {
    if (request.getPrefix().isEmpty()) {
      throw invalid("the prefix is empty; --quota-backend-bytes limits the whole store");
    }
    if (request.getPrefix().size() > PREFIX_BYTES_MAX) {
      throw invalid("the prefix has more than " + PREFIX_BYTES_MAX + " bytes; use a shorter one");
    }
    if (request.getBytesMax() < 0 || request.getKeysMax() < 0) {
      throw invalid("a limit is negative");
    }
    if (request.getBytesMax() == 0 && request.getKeysMax() == 0) {
      throw invalid("it has no limit; limit the bytes or the keys, or remove the quota");
    }
  }

  private static MetastoreException invalid(String cause) {
    return MetastoreException.of(
        ErrorCode.QUOTA_INVALID, ErrorCode.QUOTA_INVALID.text() + ": " + cause);
  }

  /** Adds a quota, or replaces its limits and keeps its use. */
  static QuotaRecords set(QuotaAccounts accounts, QuotaSetRequest request) {
    QuotaSetRequest limits =
        QuotaSetRequest.newBuilder()
            .setPrefix(request.getPrefix())
            .setBytesMax(request.getBytesMax())
            .setKeysMax(request.getKeysMax())
            .build();
    QuotaRecords.Builder table = accounts.records();
    int position = accounts.position(limits.getPrefix().toByteArray());
    if (position >= 0) {
      return table
          .setQuotas(position, table.getQuotas(position).toBuilder().setLimits(limits))
          .build();
    }
    if (table.getQuotasCount() >= QUOTAS_MAX) {
      throw invalid("the cluster has " + QUOTAS_MAX + " quotas, which is the most; remove one");
    }
    return table.addQuotas(-position - 1, withoutUse(limits, table)).build();
  }

  /** Returns the same limits without any use, so that all keys are counted again. */
  static QuotaRecords uncounted(QuotaRecords records) {
    QuotaRecords.Builder table = records.toBuilder().clearQuotas();
    for (QuotaRecord quota : records.getQuotasList()) {
      table.addQuotas(withoutUse(quota.getLimits(), table));
    }
    return table.build();
  }

  private static QuotaRecord withoutUse(QuotaSetRequest limits, QuotaRecords.Builder table) {
    return QuotaRecord.newBuilder().setLimits(limits).setSerial(nextSerial(table)).build();
  }

  private static long nextSerial(QuotaRecords.Builder table) {
    return table.setLastSerial(table.getLastSerial() + 1).getLastSerial();
  }

  /**
   * Adds the results of counts. Writes since a count's view have changed the true use and the
   * stored use alike, so its difference still holds. Any other change has changed the serial.
   */
  static QuotaRecords correct(QuotaAccounts accounts, QuotaCorrections corrections) {
    Map<Long, QuotaCorrection> bySerial = new TreeMap<>();
    corrections.getCorrectionsList().forEach(one -> bySerial.put(one.getSerial(), one));
    QuotaRecords.Builder table = accounts.records();
    for (int position = 0; position < table.getQuotasCount(); position++) {
      QuotaRecord quota = table.getQuotas(position);
      QuotaCorrection correction = bySerial.get(quota.getSerial());
      if (correction != null) {
        table.setQuotas(
            position,
            quota.toBuilder()
                .setUse(sum(quota.getUse(), correction.getDifference()))
                .setSerial(nextSerial(table))
                .setCounted(true)
                .setMark(correction.getMark()));
      }
    }
    return table.build();
  }

  private static QuotaCounters sum(QuotaCounters use, QuotaCounters difference) {
    return QuotaCounters.newBuilder()
        .setKeys(use.getKeys() + difference.getKeys())
        .setLiveBytes(use.getLiveBytes() + difference.getLiveBytes())
        .setHistoryBytes(use.getHistoryBytes() + difference.getHistoryBytes())
        .build();
  }
}
