package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values as environment files and editors leave them. */
class StrayValuesTest {
  @TempDir private Path folder;

  private static List<String> warnings(String variable, String value) throws ConfigException {
    return ServerConfig.of(Map.of(), Map.of(variable, value), Dialect.METASTORE)
        .remarks()
        .warnings();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "@ # SSD",
        "\"@\"",
        "'@'",
        "@\r",
        "\"@\"\r",
        "@ ",
        " @",
        "@;",
        "=@",
        "@\\",
        "~/data",
        "${DISK}/data",
        "\"@\" # SSD",
        "@\t",
        "@\rETCD_NAME=n1"
      })
  void aNewDataDirectoryIsRefused(String form) {
    String typed = form.replace("@", folder.resolve("data").toString());
    String refusal =
        assertThrows(ConfigException.class, () -> warnings("ETCD_DATA_DIR", typed)).toString();
    assertTrue(refusal.contains("would begin empty"), refusal);
  }

  @Test
  void aMemberThatHasDataUnderSuchANameStarts() throws Exception {
    for (String name : List.of("data", "data # SSD")) {
      Files.createFile(Files.createDirectory(folder.resolve(name)).resolve("identity"));
    }
    assertEquals(1, warnings("ETCD_DATA_DIR", folder + "/data # SSD").size());
  }

  @Test
  void aRefusalNamesSuchACharacter() {
    String quoted = "\"http://127.0.0.1:2379\"";
    String refusal =
        assertThrows(ConfigException.class, () -> warnings("ETCD_LISTEN_CLIENT_URLS", quoted))
            .toString();
    assertTrue(refusal.endsWith("the value includes a quotation mark"), refusal);
  }

  @Test
  void otherSettingsGetAWarningIfTheCharactersCount() throws Exception {
    List<String> ofToken = warnings("ETCD_INITIAL_CLUSTER_TOKEN", "shop\r");
    assertEquals(1, ofToken.size());
    assertTrue(ofToken.getFirst().startsWith("ETCD_INITIAL_CLUSTER_TOKEN=***:"), ofToken::toString);
    assertEquals(1, warnings("ETCD_WAL_DIR", "${DISK}/wal").size());
    assertEquals(List.of(), warnings("ETCD_LOG_OUTPUTS", "stderr,"));
    assertEquals(List.of(), warnings("ETCD_DATA_DIR", folder + "/Ada's data#2"));
  }
}
