package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AutoClusterSettingsTest {
  private static final String ON = "auto-cluster=a:1,b:2 initial-cluster-token=t ";

  private static ServerConfig parse(String flags) throws ConfigException {
    return ServerConfig.of(
        Stream.of(flags.strip().split(" ", -1))
            .map(flag -> flag.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> List.of(pair[1]))),
        Map.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "auto-cluster=a:1|needs a --initial-cluster-token",
        "auto-cluster-voters=5|needs --auto-cluster",
        "auto-cluster=a initial-cluster-token=t|is not of the form host:port",
        ON + "auto-cluster-voters=4|must be 3 or 5",
        ON + "force-new-cluster=true|is for a fixed list",
        ON + "listen-peer-urls=http://127.0.0.1:1,http://127.0.0.1:2|must be one URL",
      })
  void aContradictionIsNamed(String flags, String reason) {
    String message = assertThrows(ConfigException.class, () -> parse(flags)).toString();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void theInstanceChoosesItsAddressUnlessAFlagNamesIt() throws Exception {
    assertEquals(Optional.empty(), parse(ON).membership().automatic().orElseThrow().peerUrl());
    AutoCluster placed =
        parse(
                ON
                    + "listen-peer-urls=http://0.0.0.0:1 initial-advertise-peer-urls=http://10.0.0.1:2")
            .membership()
            .automatic()
            .orElseThrow();
    assertEquals(Optional.of(URI.create("http://10.0.0.1:2")), placed.peerUrl());
    assertEquals(1, placed.peerListen().orElseThrow().getPort());
  }
}
