package io.metastore.bench;

import io.metastore.bench.load.Values;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options for values that follow from their keys. */
final class ValueOptions implements CheckedOptions {
  @Mixin private ValueSizeOption size = new ValueSizeOption();

  @Option(
      names = "--val-size-max",
      paramLabel = "<bytes>",
      description = "Give values any length from --val-size up to this one (all have one length).")
  private @Nullable Long sizeMax;

  @Option(
      names = "--compressible",
      description = "Use values that compress to about half their size (they do not compress).")
  private boolean compressible;

  @Override
  public void check(OptionChecks checks) {
    size.check(checks);
    if (sizeMax != null) {
      checks.between("--val-size-max", sizeMax, size.bytes(), ValueSizeOption.VALUE_BYTES_MAX);
    }
  }

  Values values() {
    return new Values(
        size.bytes(), sizeMax == null ? size.bytes() : sizeMax.intValue(), compressible);
  }

  /** Adds the options to the settings that are printed with a result. */
  void describe(Map<String, Object> settings) {
    settings.put("valueSize", size.bytes());
    if (sizeMax != null) {
      settings.put("valueSizeMax", sizeMax);
    }
    if (compressible) {
      settings.put("compressible", true);
    }
  }
}
