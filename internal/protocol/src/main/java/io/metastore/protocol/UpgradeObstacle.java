package io.metastore.protocol;

import io.metastore.core.message.MemberSupport;
import io.metastore.core.message.UpgradeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The rule for when an upgrade may be finalized. Stateless. */
public final class UpgradeObstacle {
  private UpgradeObstacle() {}

  /** Returns the members that keep an upgrade from its end, with the remedy; empty if none does. */
  public static Optional<String> of(UpgradeStatus status) {
    int newest = status.getMembersList().stream().mapToInt(MemberSupport::getMax).max().orElse(0);
    String silent = names(status, member -> member.getMax() == 0);
    String older = names(status, member -> member.getMax() != 0 && member.getMax() < newest);
    List<String> reasons = new ArrayList<>();
    if (!silent.isEmpty()) {
      reasons.add("there is no answer from " + silent + ": start or remove each such member");
    }
    if (!older.isEmpty()) {
      reasons.add(
          "version %d is not supported by %s: restart each such member with the new release"
              .formatted(newest, older));
    }
    return reasons.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", reasons));
  }

  private static String names(UpgradeStatus status, Predicate<MemberSupport> which) {
    // A member that has never started has no name.
    return status.getMembersList().stream()
        .filter(which)
        .sorted(Comparator.comparing(MemberSupport::getName))
        .map(
            member ->
                member.getName().isEmpty() ? Long.toHexString(member.getId()) : member.getName())
        .collect(Collectors.joining(", "));
  }
}
