package io.metastore.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import java.io.IOException;
import java.io.StringReader;
import java.util.Optional;
import java.util.Properties;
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
    AutoCluster cluster = read(on + "A.join-only=TRUE ;A.zone=z;A.node=n").automatic();
    assertTrue(cluster.joinOnly());
    assertEquals(Optional.of("z"), cluster.zone());
    assertEquals(Optional.of("n"), cluster.node());
    assertEquals(Optional.empty(), read(on + "A.zone=").automatic().zone());
    assertThrows(IllegalArgumentException.class, read(on + "A.join-only=yes")::automatic);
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
}
