package io.metastore.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.backup.BackupPlan;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
final class ClusterSettingsTest {
  /** Reads {@code a=1;b=2} for an embedded store. A. is automatic membership. */
  private static ClusterSettings read(String text) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("vertx.metastore.directory", "d");
    properties.load(
        new StringReader(text.replace("A.", "vertx.metastore.auto-cluster.").replace(';', '\n')));
    return new ClusterSettings(properties);
  }

  @Test
  void instanceNamesItsPlaceAndOnlyJoins() throws IOException {
    String on = "A.token=t;A.addresses=a:1;";
    AutoCluster cluster =
        read(on + "A.join-only=TRUE ;A.min-voters=3;A.zone=z;A.node=n").automatic();
    assertTrue(cluster.joinOnly());
    assertEquals(3, cluster.minVoters());
    assertThrows(IllegalArgumentException.class, read(on + "A.min-voters=0")::automatic);
    assertEquals(Optional.of("z"), cluster.zone());
    assertEquals(Optional.of("n"), cluster.node());
    assertEquals(Optional.empty(), read(on + "A.zone=").automatic().zone());
    assertThrows(IllegalArgumentException.class, read(on + "A.join-only=yes")::automatic);
  }

  @Test
  void backupsUpgradesAndHistoryReachTheSetup() throws IOException {
    String text =
        """
        archive.target=s3://b/p
        archive.daily-at=3:00, 15:30
        archive.log-interval-seconds=5
        archive.retention-seconds=3600
        archive.restore-lost-cluster=true
        snapshots.target=my backups
        snapshots.every-seconds=60
        snapshots.keep=2
        finalize-upgrades-after-seconds=9
        history-seconds=7
        """
            .replaceAll("(?m)^", "vertx.metastore.");
    EmbeddedSetup setup = read(text).embedded();
    assertEquals(
        List.of(
            BackupPlan.archive(URI.create("s3://b/p"))
                .dailyAt(List.of(LocalTime.of(3, 0), LocalTime.of(15, 30)))
                .withLogInterval(Duration.ofSeconds(5))
                .keepingFor(Duration.ofHours(1))
                .restoringLostCluster(),
            BackupPlan.snapshots(Path.of("my backups").toUri())
                .every(Duration.ofMinutes(1))
                .keeping(2)),
        setup.options().backups());
    assertEquals(Optional.of(Duration.ofSeconds(9)), setup.options().finalizeAfter());
    assertEquals(Duration.ofSeconds(7), setup.options().history());
    assertFalse(
        read(text + "A.enabled=false")
            .embedded()
            .options()
            .backups()
            .getFirst()
            .restoresLostCluster());
    assertEquals(Duration.ofMinutes(10), read("").embedded().options().history());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "auto-cluster.addresses",
        "metastore.auto-cluster.addresses",
        "vertx.metastor.auto-cluster.addresses",
        "VERTX_METASTORE_AUTO_CLUSTER_ADDRESSES"
      })
  void addressesUnderAnotherNameAreRefusedUnlessTheClusterIsOff(String name) throws IOException {
    var refusal = assertThrows(IllegalArgumentException.class, () -> read(name + "=a:1"));
    assertTrue(refusal.toString().contains("but " + name), refusal::toString);
    read(name + "=a:1;A.enabled=false");
    read(name + "=a:1;A.addresses=");
    read("VERTX_METASTORE_AUTO_CLUSTER_PORT=tcp://10.0.0.1:1");
  }

  @Test
  void anEmptyTargetOfBackupsGetsAWarning() throws IOException {
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(ClusterSettings.class.getName());
    log.setFilter(line -> warnings.add(new SimpleFormatter().formatMessage(line)));
    try {
      assertEquals(
          List.of(), read("vertx.metastore.archive.target=").embedded().options().backups());
    } finally {
      log.setFilter(null);
    }
    assertEquals(
        List.of("vertx.metastore.archive.target is empty, so these backups are off"), warnings);
  }

  @Test
  void numbersDurationsAndCodesReachTheCluster() throws IOException {
    String text =
        "A.token=t;A.addresses=a:1;A.founders=+2;A.voters=5 ;A.replace-after-seconds=90;"
            + "A.recovery-code=r0123456789abcdef";
    AutoCluster cluster = read(text).automatic();
    assertEquals(2, cluster.founders());
    assertEquals(5, cluster.voters());
    assertEquals(Duration.ofSeconds(90), cluster.replaceAfter());
    assertEquals(Optional.of("r0123456789abcdef"), cluster.recoveryCode());
  }

  @Test
  void onlyTheRetentionMayBeZero() throws IOException {
    String archive = "vertx.metastore.archive.target=b;vertx.metastore.archive.";
    assertEquals(
        Duration.ZERO,
        read(archive + "retention-seconds=0")
            .embedded()
            .options()
            .backups()
            .getFirst()
            .retention());
    for (String bad :
        List.of(
            "every-seconds=0",
            "log-interval-seconds=0",
            "retention-seconds=-1",
            "every-seconds=1h5")) {
      assertThrows(IllegalArgumentException.class, read(archive + bad)::embedded, bad);
    }
  }
}
