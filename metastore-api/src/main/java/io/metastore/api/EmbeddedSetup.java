package io.metastore.api;

import java.util.Objects;

/**
 * All options of a store in this JVM. The record {@link OpenOptions} keeps its components, so that
 * patterns of programs keep compiling. Further options are methods of this class. Immutable.
 */
public final class EmbeddedSetup {
  private final OpenOptions options;

  private EmbeddedSetup(OpenOptions options) {
    this.options = options;
  }

  /** Returns a setup with these options, and the defaults of all others. */
  public static EmbeddedSetup of(OpenOptions options) {
    return new EmbeddedSetup(Objects.requireNonNull(options, "options"));
  }

  /** Returns the options with which this setup has begun. */
  public OpenOptions options() {
    return options;
  }

  /** Opens the store, with the results and errors of {@link Metastore#open(OpenOptions)}. */
  public Metastore open() {
    return Providers.open(this);
  }
}
