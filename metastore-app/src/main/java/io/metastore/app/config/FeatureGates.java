package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.CLUSTER;

import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.Setting.Refusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Feature gates of etcd. Those for checkpoints of leases and for comparisons of members have the
 * effect of the flag with the same meaning. The others concern etcd's internals.
 *
 * @param gates the gates that the operator set, by name
 */
record FeatureGates(Map<String, Boolean> gates) {
  private static final String ALL_ALPHA = "AllAlpha";
  private static final String LEASE_CHECKPOINT = "LeaseCheckpoint";

  /** The gates of etcd 3.6 and 3.7. */
  private static final List<String> KNOWN =
      List.of(
          ALL_ALPHA,
          "AllBeta",
          "CompactHashCheck",
          "FastLeaseKeepAlive",
          "InitialCorruptCheck",
          LEASE_CHECKPOINT,
          "LeaseCheckpointPersist",
          "PriorityRequest",
          "SetMemberLocalAddr",
          "StopGRPCServiceOnDefrag",
          "TxnModeWriteWithSharedBuffer");

  static final Setting<FeatureGates> FEATURE_GATES =
      new Setting<>(
          "feature-gates",
          CLUSTER,
          "gate=bool,...",
          "",
          true,
          FeatureGates::parse,
          "Feature gates of etcd. LeaseCheckpoint, CompactHashCheck and InitialCorruptCheck have the"
              + " effect of their flags; the others have none.");

  FeatureGates {
    gates = Map.copyOf(gates);
  }

  private static FeatureGates parse(String text) throws Refusal {
    Map<String, Boolean> gates = new HashMap<>();
    for (String part : text.isBlank() ? new String[0] : text.split(",", -1)) {
      int equals = part.indexOf('=');
      String name = part.substring(0, Math.max(0, equals)).strip();
      if (equals < 0) {
        throw new Refusal("must be a list like LeaseCheckpoint=true,AllBeta=false");
      }
      if (!KNOWN.contains(name)) {
        throw new Refusal("must name gates of etcd, which are " + String.join(", ", KNOWN));
      }
      gates.put(name, Parsers.bool().parse(part.substring(equals + 1)));
    }
    return new FeatureGates(gates);
  }

  /** Returns true if a gate is on that is off by default, by its own name or with all others. */
  boolean isOn(String gate) {
    return gates.getOrDefault(gate, gates.getOrDefault(ALL_ALPHA, false));
  }

  /** Returns true if the remaining time of long leases must be recorded. */
  boolean leaseCheckpoints() {
    return isOn(LEASE_CHECKPOINT);
  }
}
