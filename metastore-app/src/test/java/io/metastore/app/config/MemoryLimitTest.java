package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MemoryLimitTest {
  private static final long GIB = 1L << 30;

  @ParameterizedTest
  @ValueSource(
      strings = {"1.5GiB", "1.5g", "1536Mi", " 1536 MB ", "1572864k", "1610612736", "1610612736B"})
  void sizesAreReadAsPeopleWriteThem(String text) throws Exception {
    assertEquals(
        Optional.of(3 * GIB / 2), MemoryLimit.given(flag(text), Map.of(), Dialect.METASTORE));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "much|must be a size such as 512MiB or 4GiB",
        "-1g|must be a size such as 512MiB or 4GiB",
        "1,5g|must be a size such as 512MiB or 4GiB",
        "50%|must be a size such as 512MiB or 4GiB",
        "383MiB|must be from 384MiB to 1024GiB",
        "99999999999999999999T|must be from 384MiB to 1024GiB",
        "512|must be from 384MiB to 1024GiB; without a unit it is bytes",
      })
  void aWrongSizeStopsTheStart(String text, String reason) {
    ConfigException e =
        assertThrows(ConfigException.class, () -> ServerConfig.of(flag(text), Map.of()));
    assertEquals("--memory-limit=" + text + ": " + reason, e.getMessage());
  }

  @Test
  void flagComesBeforeVariableAndVariableBeforeFile(@TempDir Path folder) throws Exception {
    String file = Files.writeString(folder.resolve("a.yaml"), "memory-limit: 1GiB").toString();
    Map<String, String> both = Map.of("ETCD_CONFIG_FILE", file, "METASTORE_MEMORY_LIMIT", "2GiB");
    assertEquals(Optional.empty(), MemoryLimit.given(Map.of(), Map.of(), Dialect.METASTORE));
    assertEquals(
        Optional.of(GIB),
        MemoryLimit.given(Map.of(), Map.of("ETCD_CONFIG_FILE", file), Dialect.METASTORE));
    assertEquals(Optional.of(2 * GIB), MemoryLimit.given(Map.of(), both, Dialect.METASTORE));
    assertEquals(Optional.of(3 * GIB), MemoryLimit.given(flag("3GiB"), both, Dialect.METASTORE));
  }

  @Test
  void aRequestLimitThatDoesNotFitIsReported() throws Exception {
    Resolution found = Resolution.of(Map.of("max-request-bytes", List.of("10485760")), Map.of());
    assertEquals(Optional.empty(), MemoryLimit.requestWarning(found, 256L << 20));
    String warning = MemoryLimit.requestWarning(found, 204L << 20).orElseThrow();
    assertTrue(warning.endsWith("--memory-limit=640MiB"), warning);
  }

  @Test
  void aHeapThatDoesNotFitIsReported() throws Exception {
    Resolution found = Resolution.of(flag("1GiB"), Map.of());
    assertEquals(Optional.empty(), MemoryLimit.warning(found, 412L << 20));
    String warning = MemoryLimit.warning(found, GIB).orElseThrow();
    assertTrue(warning.startsWith("--memory-limit=1GiB may be exceeded"), warning);
    assertTrue(warning.endsWith("-Xmx409m"), warning);
  }

  /** The heaps and processors are those of the start script; G1 rounds the heap up. */
  @ParameterizedTest
  @CsvSource({"384MiB,156,4", "512MiB,204,5", "1GiB,412,10", "2GiB,820,256", "1024GiB,419432,256"})
  void theSharesLeaveRoomForTheFixedCosts(String limit, long heapMib, int processors)
      throws Exception {
    Resolution found = Resolution.of(flag(limit), Map.of());
    assertEquals(Optional.empty(), MemoryLimit.sumWarning(found, heapMib << 20, processors));
  }

  @ParameterizedTest
  @CsvSource({
    "NAME,a,156,64,JVM on 64 processors 232",
    "NAME,a,192,2,'heap 192, network buffers 84'",
    "STORAGE_OPTION,memory-bytes=134217728,156,2,storage engine 128",
    "MAX_REQUEST_BYTES,6291456,156,2,--max-request-bytes 72",
  })
  void aPartThatDoesNotFitIsReported(
      String setting, String value, long heapMib, int processors, String part) throws Exception {
    Resolution found = Resolution.of(flag("384MiB"), Map.of("METASTORE_" + setting, value));
    String warning = MemoryLimit.sumWarning(found, heapMib << 20, processors).orElseThrow();
    assertTrue(warning.startsWith("--memory-limit=384MiB may be exceeded"), warning);
    assertTrue(warning.contains(part), warning);
  }

  @Test
  void rocksDbGetsATenthOfALargeLimitUnlessItHasItsOwnSetting() throws Exception {
    assertEquals(Map.of("memory-bytes", "" + GIB), engineSettings(Map.of(), 4 * GIB));
    assertEquals(Map.of("memory-bytes", "" + GIB / 2), engineSettings(Map.of(), 2 * GIB));
    assertEquals(
        Map.of("memory-bytes", "7"),
        engineSettings(Map.of("METASTORE_STORAGE_OPTION", "memory-bytes=7"), 4 * GIB));
    assertEquals(Map.of(), engineSettings(Map.of("METASTORE_STORAGE", "memory"), 4 * GIB));
  }

  private static Map<String, String> engineSettings(Map<String, String> environment, long heapBytes)
      throws ConfigException {
    return MemoryLimit.engineSettings(Resolution.of(flag("10GiB"), environment), heapBytes);
  }

  private static Map<String, List<String>> flag(String text) {
    return Map.of("memory-limit", List.of(text));
  }
}
