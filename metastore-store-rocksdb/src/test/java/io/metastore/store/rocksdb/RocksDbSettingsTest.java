package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageOptions;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rocksdb.CompressionType;

final class RocksDbSettingsTest {
  private static RocksDbSettings read(Map<String, String> settings) {
    return read(settings, 1024);
  }

  private static RocksDbSettings read(Map<String, String> settings, int openFilesMax) {
    return RocksDbSettings.of(options(settings, openFilesMax, 256L << 20));
  }

  private static StorageOptions options(
      Map<String, String> settings, int openFilesMax, long memoryBytes) {
    return new StorageOptions(Path.of("store"), settings, openFilesMax, memoryBytes);
  }

  private static void assertRefused(String name, String value, String allowed) {
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> read(Map.of(name, value)), value);
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.contains(name), message);
    assertTrue(message.contains(value), message);
    assertTrue(message.contains(allowed), message);
  }

  @Test
  void settingsAreRead() {
    RocksDbSettings settings =
        read(
            Map.of(
                "memory-bytes", "33554432",
                "compression", "zstd",
                "background-jobs", "3",
                "write-buffer-bytes", "16777216",
                "row-cache-bytes", "1048576",
                "block-bytes", "4096",
                "bloom-bits", "0",
                "max-open-files", "100"));
    assertEquals(
        new RocksDbSettings(
            new RocksDbSettings.Memory(33_554_432, 16_777_216, 1_048_576),
            new RocksDbSettings.Files(CompressionType.ZSTD_COMPRESSION, 4_096, 0),
            3,
            100),
        settings);
  }

  @Test
  void absentSettingsHaveDefaults() {
    RocksDbSettings settings = read(Map.of());
    assertEquals(256L << 20, settings.memory().totalBytes());
    assertEquals(CompressionType.LZ4_COMPRESSION, settings.files().compression());
    assertTrue(settings.backgroundJobs() >= 2);
    assertEquals(48L << 20, settings.memory().writeBufferBytes());
    assertEquals(64L << 20, settings.memory().rowCacheBytes());
  }

  @Test
  void memoryIsTheShareOfTheMembersBudget() {
    assertEquals(
        50L << 20, RocksDbSettings.of(options(Map.of(), 1024, 50L << 20)).memory().totalBytes());
    assertEquals(
        16L << 20, RocksDbSettings.of(options(Map.of(), 1024, 4L << 20)).memory().totalBytes());
  }

  @Test
  void writeBufferIsAPartOfTheMemory() {
    Map<String, String> small = Map.of("memory-bytes", "16777216");
    assertEquals(8L << 20, read(small).memory().writeBufferBytes());
    Map<String, String> large = Map.of("memory-bytes", "1073741824");
    assertEquals(128L << 20, read(large).memory().writeBufferBytes());
    // The maximum is half of 256 MB.
    assertRefused("write-buffer-bytes", "134217729", "4194304 to 134217728");
  }

  @Test
  void rowCacheIsAPartOfTheMemoryBesideWriteBuffers() {
    // The maximum is half of 208 MB.
    assertRefused("row-cache-bytes", "109051905", "0 to 109051904");
    Map<String, String> moreForCommits =
        Map.of("write-buffer-bytes", "67108864", "row-cache-bytes", "100663296");
    assertEquals(96L << 20, read(moreForCommits).memory().rowCacheBytes());
    assertEquals(0, read(Map.of("row-cache-bytes", "0")).memory().rowCacheBytes());
  }

  @Test
  void wrongSettingsAreRefusedWithWhatIsAllowed() {
    assertRefused("memory-bytes", "1000", "16777216");
    assertRefused("memory-bytes", "256MB", "16777216");
    assertRefused("background-jobs", "1", "2 to 64");
    assertRefused("background-jobs", "65", "2 to 64");
    assertRefused("block-bytes", "0", "1024 to 1048576");
    assertRefused("bloom-bits", "31", "0 to 30");
    assertRefused("max-open-files", "-1", "20 to 1024");
    assertRefused("compression", "gzip", "lz4, none, zstd");
    assertRefused("compression", "LZ4", "lz4, none, zstd");
  }

  @Test
  void unknownSettingIsRefusedWithTheKnownOnes() {
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> read(Map.of("cache", "1")));
    assertEquals(
        "unknown setting [cache] of storage engine rocksdb: it has background-jobs, block-bytes,"
            + " bloom-bits, compression, max-open-files, memory-bytes, row-cache-bytes,"
            + " write-buffer-bytes",
        refused.getMessage());
  }

  @Test
  void openFilesAreAPartOfWhatTheProcessMayHave() {
    assertEquals(512, read(Map.of()).openFilesMax());
    assertEquals(32, read(Map.of(), 32).openFilesMax());
    assertEquals(20, read(Map.of(), 5).openFilesMax());
  }
}
