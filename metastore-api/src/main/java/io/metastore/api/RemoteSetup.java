package io.metastore.api;

import java.util.Objects;

/**
 * All options of a connection to servers. The record {@link ConnectOptions} keeps its components,
 * so that patterns of programs keep compiling. Further options are methods of this class.
 * Immutable.
 */
public final class RemoteSetup {
  private final ConnectOptions options;

  private RemoteSetup(ConnectOptions options) {
    this.options = options;
  }

  /** Returns a setup with these options, and the defaults of all others. */
  public static RemoteSetup of(ConnectOptions options) {
    return new RemoteSetup(Objects.requireNonNull(options, "options"));
  }

  /** Returns the options with which this setup has begun. */
  public ConnectOptions options() {
    return options;
  }

  /** Connects, with the results and errors of {@link Metastore#connect(ConnectOptions)}. */
  public Metastore connect() {
    return Providers.connect(this);
  }
}
