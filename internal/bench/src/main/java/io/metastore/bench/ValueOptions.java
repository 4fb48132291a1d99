package io.metastore.bench;

import io.metastore.bench.load.Values;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options for values that follow from their keys. */
final class ValueOptions implements CheckedOptions {
  @Mixin private ValueSizeOption size = new ValueSizeOption();

  @Option(
      names = "--compressible",
      description = "Use values that compress to about half their size (they do not compress).")
  private boolean compressible;

  @Override
  public void check(OptionChecks checks) {
    size.check(checks);
  }

  Values values() {
    return new Values(size.bytes(), compressible);
  }
}
