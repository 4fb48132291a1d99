package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** etcd's flags for slow requests. */
final class LoggingSettingsTest {
  @ParameterizedTest
  @CsvSource({"2s,2000,false", "0,100,false", "-1s,100,true", "soon,100,true"})
  void everyValueStarts(String value, long millis, boolean warns) throws Exception {
    var config =
        ServerConfig.of(Map.of("experimental-warning-apply-duration", List.of(value)), Map.of());
    assertEquals(millis, config.service().log().slowRequests().storeMax().toMillis());
    assertEquals(warns, config.remarks().warnings().toString().contains("using 100ms"));
  }

  @Test
  void aNumberInTheFileMeansNanoseconds(@TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(folder.resolve("a.yaml"), "warning-unary-request-duration: 5000000");
    var config = ServerConfig.of(Map.of("config-file", List.of(file.toString())), Map.of());
    assertEquals(5, config.service().log().slowRequests().totalMax().toMillis());
  }
}
