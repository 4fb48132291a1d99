package io.metastore.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AutoClusterTest {
  private static final AutoCluster PLAIN = AutoCluster.of("t", List.of("store:2380"));

  @ParameterizedTest
  @ValueSource(
      strings = {"", "store", "http://store:1", "a:1,b:1", "a b:1", "a:0", "0.0.0.0:1", "a:1/"})
  void aMalformedAddressIsNamed(String address) {
    var refusal =
        assertThrows(IllegalArgumentException.class, () -> AutoCluster.of("t", List.of(address)));
    assertEquals(
        "addresses: \"" + address + "\" is not of the form host:port", refusal.getMessage());
  }

  @Test
  void blanksAndRepetitionsDoNotCount() {
    AutoCluster typed = AutoCluster.of("t\n", List.of(" app_1:1", "[::1]:2 ", "app_1:1"));
    assertEquals("t", typed.token());
    assertEquals(List.of("app_1:1", "[::1]:2"), typed.addresses());
  }

  @Test
  void contradictionsAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> PLAIN.withVoters(4));
    assertThrows(IllegalArgumentException.class, () -> PLAIN.withFounders(0));
    assertThrows(IllegalArgumentException.class, () -> PLAIN.withRecoveryCode("true"));
    EmbeddedSetup setup =
        Metastore.inMemory().asMember("a", Map.of("a", URI.create("http://127.0.0.1:1")), "t");
    assertThrows(IllegalArgumentException.class, () -> setup.inCluster(PLAIN));
  }
}
