package io.metastore.tools.quota;

import io.metastore.api.Administration;
import io.metastore.api.Bytes;
import io.metastore.api.PrefixQuota;
import io.metastore.api.QuotaUse;
import io.metastore.tools.context.SizeText;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Change of a quota, as a person types it. A limit that the person leaves out stays as it is, so
 * that raising one limit does not drop the other. Immutable.
 */
public final class QuotaChange {
  private static final String NONE = "none";

  /** A smaller limit is a number whose unit was forgotten. */
  private static final long BYTES_MIN = 1024;

  private final PrefixQuota given;
  private final boolean keepsBytes;
  private final boolean keepsKeys;

  /**
   * Parses the limits. Each is an amount, {@code none}, or null if it is left out.
   *
   * @param lead what stands before the name of a limit in a message, such as {@code --}
   * @throws IllegalArgumentException with a message for the person
   */
  public QuotaChange(Bytes prefix, @Nullable String bytes, @Nullable String keys, String lead) {
    if (bytes == null && keys == null) {
      throw new IllegalArgumentException("give " + lead + "bytes, " + lead + "keys, or both");
    }
    keepsBytes = bytes == null;
    keepsKeys = keys == null;
    given =
        new PrefixQuota(
            prefix,
            bytes == null || bytes.equals(NONE) ? OptionalLong.empty() : size(lead, bytes),
            keys == null || keys.equals(NONE) ? OptionalLong.empty() : number(lead, keys));
  }

  private static OptionalLong size(String lead, String text) {
    OptionalLong size = SizeText.parse(text);
    if (size.orElse(0) < BYTES_MIN) {
      String rule =
          size.isEmpty() ? SizeText.FORM : "must be at least 1KiB" + SizeText.unitHint(text);
      throw refusal(lead + "bytes", text, rule);
    }
    return size;
  }

  private static OptionalLong number(String lead, String text) {
    if (!text.strip().matches("[1-9][0-9]{0,17}")) {
      throw refusal(lead + "keys", text, "must be a number such as 100000, at least 1");
    }
    return OptionalLong.of(Long.parseLong(text.strip()));
  }

  private static IllegalArgumentException refusal(String name, String text, String rule) {
    return new IllegalArgumentException(name + "=" + text + ": " + rule + ". For no limit: none");
  }

  /** Sets the quota, and returns it with its use. */
  public QuotaUse applyTo(Administration admin) {
    PrefixQuota before = keepsBytes || keepsKeys ? present(admin) : given;
    return admin.setQuota(
        new PrefixQuota(
            given.prefix(),
            (keepsBytes ? before : given).bytesMax(),
            (keepsKeys ? before : given).keysMax()));
  }

  private PrefixQuota present(Administration admin) {
    return admin.quotas().stream()
        .map(QuotaUse::quota)
        .filter(quota -> quota.prefix().equals(given.prefix()))
        .findFirst()
        .orElse(given);
  }
}
