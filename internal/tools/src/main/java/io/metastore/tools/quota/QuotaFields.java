package io.metastore.tools.quota;

import io.metastore.api.PrefixQuota;
import io.metastore.api.QuotaUse;
import io.metastore.tools.terminal.OutputRow;

/** The exact figures of a quota, for JSON and for pipes. */
public final class QuotaFields {
  private QuotaFields() {}

  /** Returns the fields. A limit that the quota lacks has no value. */
  public static OutputRow of(QuotaUse use) {
    PrefixQuota quota = use.quota();
    return new OutputRow()
        .with("prefix", quota.prefix())
        .with("bytes", use.bytes())
        .with("bytes_max", quota.bytesMax().isEmpty() ? null : quota.bytesMax().getAsLong())
        .with("history_bytes", use.historyBytes())
        .with("keys", use.keys())
        .with("keys_max", quota.keysMax().isEmpty() ? null : quota.keysMax().getAsLong())
        .with("complete", use.complete());
  }
}
