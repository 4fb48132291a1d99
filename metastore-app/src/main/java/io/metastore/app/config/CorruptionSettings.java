package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.STORAGE;

import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.raft.options.DivergenceOptions;
import java.time.Duration;
import java.util.List;

/** Settings of the search for members whose data differs from that of the others. */
final class CorruptionSettings {
  /** Reaction of a member to the discovery that its data differs from that of the majority. */
  enum Reaction {
    /** The member fetches the leader's data. */
    REBUILD,
    /** The member ends. */
    STOP
  }

  static final Setting<Reaction> ON_CORRUPTION =
      new Setting<>(
          "on-corruption",
          STORAGE,
          "rebuild|stop",
          "rebuild",
          Parsers.oneOf(Reaction.class),
          "What a member does whose data is damaged or differs from the majority's:"
              + " rebuild fetches the leader's data, stop ends the member.");
  static final Setting<Duration> CORRUPT_CHECK_TIME =
      new Setting<>(
          "corrupt-check-time",
          STORAGE,
          "duration",
          "24h",
          Parsers.duration(Duration.ZERO),
          "Interval at which all members compare all their data, which reads everything; 0s for"
              + " never. What they write is always compared.");
  static final Setting<Boolean> COMPACT_HASH_CHECK_ENABLED =
      Setting.offByDefault(
          "compact-hash-check-enabled", STORAGE, "Compare all data after each compaction.");
  static final Setting<Boolean> INITIAL_CORRUPT_CHECK =
      Setting.offByDefault(
          "initial-corrupt-check", STORAGE, "Compare all data of this member when it has started.");

  static final List<Setting<?>> ALL =
      List.of(ON_CORRUPTION, CORRUPT_CHECK_TIME, COMPACT_HASH_CHECK_ENABLED, INITIAL_CORRUPT_CHECK);

  private CorruptionSettings() {}

  static DivergenceOptions options(Resolution found) throws ConfigException {
    FeatureGates gates = found.get(FeatureGates.FEATURE_GATES);
    return new DivergenceOptions(
        DivergenceOptions.DEFAULT.interval(),
        found.get(ON_CORRUPTION) == Reaction.REBUILD,
        found.get(CORRUPT_CHECK_TIME),
        found.get(COMPACT_HASH_CHECK_ENABLED) || gates.isOn("CompactHashCheck"),
        found.get(INITIAL_CORRUPT_CHECK) || gates.isOn("InitialCorruptCheck"));
  }
}
