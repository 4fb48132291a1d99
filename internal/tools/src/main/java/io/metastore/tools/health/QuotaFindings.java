package io.metastore.tools.health;

import io.metastore.api.QuotaUse;
import io.metastore.core.message.MemberReport;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.QuotaFigures;
import io.metastore.tools.terminal.SafeText;
import java.util.ArrayList;
import java.util.List;

/**
 * The findings about quotas that are nearly full. They are precautions, even for a full quota: the
 * scripts of a rolling upgrade wait for a healthy cluster, and one team must not stop them.
 */
final class QuotaFindings {
  private static final String RAISE = "raise the quota with metastore quota set";

  private QuotaFindings() {}

  static List<Finding> of(MemberReport.FullQuotas quotas) {
    List<Diagnosis> found = new ArrayList<>();
    for (QuotaUse use : quotas.getFullestList().stream().map(QuotaFigures::use).toList()) {
      String prefix = "The prefix " + SafeText.key(use.quota().prefix());
      double bytes = (double) use.bytes() / use.quota().bytesMax().orElse(Long.MAX_VALUE);
      double keys = (double) use.keys() / use.quota().keysMax().orElse(Long.MAX_VALUE);
      if (bytes > QuotaFigures.WARNING_SHARE) {
        String remedy =
            "Puts that do not fit are refused. Only a compaction frees bytes, and %d %% of them are history. Write less, or %s."
                .formatted(100 * use.historyBytes() / use.bytes(), RAISE);
        found.add(new Diagnosis(prefix + uses(bytes) + "bytes", remedy));
      }
      if (keys > QuotaFigures.WARNING_SHARE) {
        String remedy = "New keys beyond it are refused. Delete keys there, or " + RAISE + ".";
        found.add(new Diagnosis(prefix + uses(keys) + "keys", remedy));
      }
    }
    if (quotas.getCount() > quotas.getFullestCount()) {
      String cause = "In all, " + quotas.getCount() + " quotas are nearly full, or full";
      found.add(new Diagnosis(cause, "See metastore quota list."));
    }
    return found.stream().map(each -> Finding.of(Finding.Severity.PRECAUTION, each)).toList();
  }

  private static String uses(double share) {
    return " uses " + QuotaFigures.percent(share) + " % of its quota of ";
  }
}
