package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.config.value.LogRotation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** etcd's flags for slow requests and for the rotation of the log. */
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"MaxSize\":2,\"x\":[1],\"maxage\":3,\"maxbackups\":4,\"compress\":true}|2|3|4|true|false",
        "{\"maxsize\":0,\"maxage\":null}|100|0|0|false|false",
        "{\"maxage\":\"3\"}|100|0|0|false|true",
        "{maxsize: 1}|100|0|0|false|true"
      })
  void rulesOfTheRotationAreReadAsByEtcd(
      String json, long mebibytes, int days, int files, boolean compress, boolean warns)
      throws Exception {
    var config =
        ServerConfig.of(
            Map.of(
                "enable-log-rotation", List.of("true"), "log-rotation-config-json", List.of(json)),
            Map.of());
    assertEquals(
        new LogRotation(mebibytes << 20, days, files, false, compress),
        config.service().log().rotation());
    assertEquals(warns, config.remarks().warnings().toString().contains("cannot be used"));
    assertTrue(config.remarks().warnings().toString().contains("names no file"));
  }
}
