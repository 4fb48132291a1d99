package io.metastore.spring.store;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.backup.BackupPlan;
import io.metastore.spring.store.OperationProperties.Archive;
import io.metastore.spring.store.OperationProperties.Snapshots;
import java.net.URI;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

/** Translation of the properties for backups and upgrades into the setup of a store. */
final class OperationSettings {
  private static final String ARCHIVE = "metastore.embedded.archive.";
  private static final String SNAPSHOTS = "metastore.embedded.snapshots.";

  private OperationSettings() {}

  static boolean areSet(ConfigurableEnvironment environment) {
    return !StrictBinding.bind(environment, OperationProperties.class)
        .equals(new OperationProperties(null, null, null));
  }

  static EmbeddedSetup apply(EmbeddedSetup plain, ConfigurableEnvironment environment) {
    OperationProperties read = StrictBinding.bind(environment, OperationProperties.class);
    EmbeddedSetup setup = plain;
    for (String target : List.of(ARCHIVE + "target", SNAPSHOTS + "target")) {
      if (Binder.get(environment).bind(target, String.class).map(String::isBlank).orElse(false)) {
        LoggerFactory.getLogger(OperationSettings.class)
            .warn("{} is empty, so these backups are off", target);
      }
    }
    Archive archive = read.archive();
    if (archive != null) {
      boolean restores =
          archive.restoreLostCluster() && !AutoClusterBinding.isTurnedOff(environment);
      setup = setup.backingUp(restores ? plan(archive).restoringLostCluster() : plan(archive));
    }
    if (read.snapshots() != null) {
      setup = setup.backingUp(plan(read.snapshots()));
    }
    Duration after = read.finalizeUpgradesAfter();
    return after == null
        ? setup
        : setup.finalizingUpgradesAfter(time("metastore.embedded.finalize-upgrades-after", after));
  }

  private static BackupPlan plan(Archive archive) {
    BackupPlan plan = BackupPlan.archive(target(ARCHIVE, archive.target()));
    if (archive.logInterval() != null) {
      plan = plan.withLogInterval(time(ARCHIVE + "log-interval", archive.logInterval()));
    }
    Duration retention = archive.retention();
    if (retention != null) {
      plan =
          plan.keepingFor(retention.isZero() ? retention : time(ARCHIVE + "retention", retention));
    }
    return scheduled(plan, ARCHIVE, archive.every(), archive.dailyAt());
  }

  private static BackupPlan plan(Snapshots snapshots) {
    BackupPlan plan = BackupPlan.snapshots(target(SNAPSHOTS, snapshots.target()));
    Integer keep = snapshots.keep();
    if (keep != null && keep < 1) {
      throw new PropertyValue(SNAPSHOTS + "keep", keep.toString())
          .refused("is not positive", "Keep at least one snapshot.");
    }
    return scheduled(
        keep == null ? plan : plan.keeping(keep),
        SNAPSHOTS,
        snapshots.every(),
        snapshots.dailyAt());
  }

  private static BackupPlan scheduled(
      BackupPlan plan, String group, @Nullable Duration every, List<String> times) {
    if (times.isEmpty()) {
      return every == null ? plan : plan.every(time(group + "every", every));
    }
    if (every != null) {
      throw EmbeddedSettings.both(group + "every", group + "daily-at");
    }
    try {
      return plan.dailyAt(
          times.stream().map(time -> LocalTime.parse(time.replaceFirst("^\\d:", "0$0"))).toList());
    } catch (DateTimeParseException e) {
      throw new PropertyValue(group + "daily-at", e.getParsedString())
          .refused("is not a time of the day", "Write it as 03:00, and in YAML with quotes.");
    }
  }

  private static URI target(String group, @Nullable String text) {
    if (text == null) {
      throw StoreOpener.missing(group + "target", group + "*");
    }
    try {
      return BackupPlan.parseTarget(text);
    } catch (IllegalArgumentException e) {
      throw new SetupException(group + "target: " + e.getMessage() + ".", "Correct the value.");
    }
  }

  private static Duration time(String property, Duration value) {
    return PropertyValue.atLeast(property, value, Duration.ofSeconds(1));
  }
}
