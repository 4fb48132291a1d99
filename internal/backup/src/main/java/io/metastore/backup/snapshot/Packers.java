package io.metastore.backup.snapshot;

import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Programs that compress or bundle files, recognised by the first bytes of their output. Stateless.
 */
public final class Packers {
  /** Number of bytes that tell all of them. */
  public static final int START_BYTES = 263;

  /** Patterns of hexadecimal digits. */
  private static final Map<String, String> STARTS =
      Map.of(
          "gzip",
          "1f8b",
          "zip",
          "504b0304",
          "zstd",
          "28b52ffd",
          "xz",
          "fd377a585a00",
          "bzip2",
          "425a683.314159",
          "lz4",
          "04224d18",
          "7-Zip",
          "377abcaf271c",
          "tar",
          ".{512}007573746172");

  private Packers() {}

  /** Returns the name of the program that has packed a file; empty if the file is not packed. */
  public static Optional<String> of(byte[] start) {
    String digits = HexFormat.of().formatHex(start);
    return STARTS.entrySet().stream()
        .filter(packer -> digits.matches(packer.getValue() + ".*"))
        .map(Map.Entry::getKey)
        .sorted()
        .findFirst();
  }
}
