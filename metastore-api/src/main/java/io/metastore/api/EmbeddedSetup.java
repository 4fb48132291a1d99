package io.metastore.api;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All options of a store in this JVM. The record {@link OpenOptions} keeps its components, so that
 * patterns of programs keep compiling. Further options are methods of this class. Immutable.
 */
public final class EmbeddedSetup {
  private final OpenOptions options;
  private final @Nullable AutoCluster cluster;

  private EmbeddedSetup(OpenOptions options, @Nullable AutoCluster cluster) {
    this.cluster = cluster;
    this.options = options;
  }

  /** Returns a setup with these options, and the defaults of all others. */
  public static EmbeddedSetup of(OpenOptions options) {
    return new EmbeddedSetup(Objects.requireNonNull(options, "options"), null);
  }

  /** Returns the options with which this setup has begun. */
  public OpenOptions options() {
    return options;
  }

  /**
   * Returns this setup for an instance of a cluster that looks after its own members. {@link #open}
   * then returns when the instance has caught up, and another one may stop. Closing the store first
   * hands over its leadership and its vote.
   *
   * @throws IllegalArgumentException if the options name a member. For TLS, the times of elections
   *     and the transport, begin with {@link OpenOptions.Member#alone()}
   */
  public EmbeddedSetup inCluster(AutoCluster settings) {
    OpenOptions.Member alone = OpenOptions.Member.alone();
    if (!options.member().initialCluster().equals(alone.initialCluster())
        || !options.member().bootstrap().equals(alone.bootstrap())) {
      throw new IllegalArgumentException(
          "an AutoCluster chooses its members, but the options name " + options.member().name());
    }
    return new EmbeddedSetup(options, Objects.requireNonNull(settings, "settings"));
  }

  /** Returns the settings of {@link #inCluster}; empty if there are none. */
  public Optional<AutoCluster> cluster() {
    return Optional.ofNullable(cluster);
  }

  /** Opens the store, with the results and errors of {@link Metastore#open(OpenOptions)}. */
  public Metastore open() {
    return Providers.open(this);
  }
}
