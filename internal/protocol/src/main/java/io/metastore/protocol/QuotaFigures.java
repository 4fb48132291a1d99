package io.metastore.protocol;

import io.metastore.api.Bytes;
import io.metastore.api.PrefixQuota;
import io.metastore.api.QuotaUse;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.QuotaStatus;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/** The figures of quotas, as the typed API and a member's report have them. Stateless. */
public final class QuotaFigures {
  /** Share of a limit above which a quota is nearly full. The alert has the same number. */
  public static final double WARNING_SHARE = 0.8;

  private static final int REPORTED_MAX = 5;

  private QuotaFigures() {}

  /** Returns a quota in the types of the API. */
  public static QuotaUse use(QuotaStatus status) {
    Bytes prefix = Bytes.copyOf(status.getPrefix().asReadOnlyByteBuffer());
    return new QuotaUse(
        new PrefixQuota(prefix, limit(status.getBytesMax()), limit(status.getKeysMax())),
        status.getBytes(),
        status.getHistoryBytes(),
        status.getKeys(),
        status.getComplete());
  }

  private static OptionalLong limit(long onTheWire) {
    return onTheWire == 0 ? OptionalLong.empty() : OptionalLong.of(onTheWire);
  }

  /** Returns a share in whole percent, rounded down, so that only a full quota has 100. */
  public static long percent(double share) {
    return BigDecimal.valueOf(share).movePointRight(2).longValue();
  }

  /** Returns the part of a report that names the nearly full quotas. */
  public static MemberReport.FullQuotas nearlyFull(List<QuotaStatus> all) {
    List<QuotaStatus> found =
        all.stream()
            .filter(each -> use(each).share() > WARNING_SHARE)
            .sorted(Comparator.comparingDouble(each -> -use(each).share()))
            .toList();
    return MemberReport.FullQuotas.newBuilder()
        .addAllFullest(found.subList(0, Math.min(found.size(), REPORTED_MAX)))
        .setCount(found.size())
        .build();
  }
}
