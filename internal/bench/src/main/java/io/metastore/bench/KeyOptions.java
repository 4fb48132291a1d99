package io.metastore.bench;

import io.metastore.bench.load.KeySequence;
import io.metastore.bench.load.Values;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options for the keys and values of requests. */
final class KeyOptions implements CheckedOptions {
  private static final int KEY_BYTES_MAX = 4096;
  private static final long KEYS_MAX = 1_000_000_000_000_000L;

  @Option(
      names = "--key-size",
      paramLabel = "<bytes>",
      defaultValue = "16",
      description = "Length of a key, its prefix included (${DEFAULT-VALUE}).")
  private long keySize;

  @Option(
      names = "--key-space",
      paramLabel = "<n>",
      defaultValue = "100000",
      description = "Number of different keys (${DEFAULT-VALUE}).")
  private long keySpace;

  @Option(
      names = "--key-prefix",
      paramLabel = "<text>",
      defaultValue = "bench/",
      description = "Common prefix of all keys (${DEFAULT-VALUE}).")
  private String keyPrefix = "";

  @Option(
      names = "--sequential-keys",
      description = "Use the keys in order, from the first again after the last (at random).")
  private boolean sequential;

  @Mixin private ValueOptions values = new ValueOptions();

  @Option(
      names = "--seed",
      paramLabel = "<n>",
      defaultValue = "1",
      description = "Seed of the random order of keys (${DEFAULT-VALUE}).")
  private long seed;

  @Override
  public void check(OptionChecks checks) {
    checks.between("--key-size", keySize, 1, KEY_BYTES_MAX);
    checks.between("--key-space", keySpace, 1, KEYS_MAX);
    values.check(checks);
    checks.allow(
        keyPrefix.indexOf('\n') < 0 && keyPrefix.indexOf('\r') < 0,
        "--key-prefix",
        keyPrefix.strip(),
        "must not contain a line break");
    int needed = KeySequence.prefixBytes(keyPrefix) + KeySequence.digits(keySpace);
    checks.allow(
        keySize >= needed,
        "--key-size",
        keySize,
        "must be at least "
            + needed
            + " to number "
            + keySpace
            + " keys behind '"
            + keyPrefix
            + "'");
  }

  /** Returns the keys in the order of the options. */
  KeySequence keys() {
    return new KeySequence(keyPrefix, (int) keySize, keySpace, sequential, seed);
  }

  /** Returns the same keys from first to last. */
  KeySequence inOrder() {
    return new KeySequence(keyPrefix, (int) keySize, keySpace, true, seed);
  }

  Values values() {
    return values.values();
  }

  void describe(Map<String, Object> settings) {
    settings.put("keySize", keySize);
    values.describe(settings);
    settings.put("keySpace", keySpace);
    settings.put("keyOrder", sequential ? "sequential" : "random");
    settings.put("seed", seed);
  }
}
