package io.metastore.spring.store;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.setting.StoreSetting;
import io.metastore.spring.store.OperationProperties.Archive;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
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
      BackupPlan plan =
          plan(PropertyGroup.of(ARCHIVE, archive), BackupPlan::archive, StoreSetting.ARCHIVE);
      setup = setup.backingUp(restores ? plan.restoringLostCluster() : plan);
    }
    if (read.snapshots() != null) {
      PropertyGroup group = PropertyGroup.of(SNAPSHOTS, read.snapshots());
      setup = setup.backingUp(plan(group, BackupPlan::snapshots, StoreSetting.SNAPSHOTS));
    }
    Duration after = read.finalizeUpgradesAfter();
    return after == null
        ? setup
        : setup.finalizingUpgradesAfter(
            PropertyValue.atLeast(
                "metastore.embedded.finalize-upgrades-after", after, Duration.ofSeconds(1)));
  }

  private static BackupPlan plan(
      PropertyGroup group,
      Function<URI, BackupPlan> kind,
      List<StoreSetting<BackupPlan>> settings) {
    if (!(group.values().get("target") instanceof String target)) {
      throw StoreOpener.missing(group.prefix() + "target", group.prefix() + "*");
    }
    if (group.values().keySet().containsAll(List.of("every", "daily-at"))) {
      throw EmbeddedSettings.both(group.prefix() + "every", group.prefix() + "daily-at");
    }
    return group.applyTo(
        kind.apply(group.checked("target", target, BackupPlan::parseTarget)), settings);
  }
}
