package io.metastore.core.member;

import io.metastore.core.message.VersionRecord;
import io.metastore.core.message.VersionSupport;
import java.util.Optional;

/**
 * The cluster versions up to 5. A public enum cannot grow, so later versions have no constant here.
 * {@link Upgrades#version} returns the number of any version.
 */
public enum ClusterVersion {
  V2(2),
  V3(3),
  V4(4),
  V5(5);

  /** The oldest version that this release supports. */
  public static final ClusterVersion OLDEST = V2;

  /** The newest version with a constant. {@link #support} has the newest of this release. */
  public static final ClusterVersion NEWEST = V5;

  private final io.metastore.core.version.ClusterVersion row;

  ClusterVersion(int number) {
    row = io.metastore.core.version.ClusterVersion.of(number).orElseThrow();
  }

  /** Returns the number of this version. */
  public int number() {
    return row.number();
  }

  /** Returns the first release that supports this version. */
  public String release() {
    return row.release();
  }

  /** Returns the format of a data directory, by which an earlier release refuses it. */
  public int directoryFormat() {
    return row.directoryFormat();
  }

  /** Returns this version as it is stored and sent. */
  public VersionRecord record() {
    return row.record();
  }

  /** Returns the version with a number; empty if it has no constant. */
  public static Optional<ClusterVersion> of(int number) {
    for (ClusterVersion version : values()) {
      if (version.number() == number) {
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  /** Returns what a member of this release announces in a cluster of a version. */
  public static VersionSupport support(VersionRecord current) {
    return io.metastore.core.version.ClusterVersion.support(current);
  }

  /** Returns what a member supports that announces nothing. */
  public static VersionSupport unannounced() {
    return VersionSupport.newBuilder().setMin(2).setMax(2).build();
  }

  /**
   * Returns why a member cannot work with a version, with the remedy; empty if it can.
   *
   * @param who the member, as the subject of a sentence
   */
  public static Optional<String> misfit(VersionRecord version, String who, VersionSupport support) {
    return io.metastore.core.version.ClusterVersion.misfit(version, who, support);
  }

  /** Returns why this release cannot work with a version; empty if it can. */
  public static Optional<String> misfit(VersionRecord version) {
    return misfit(version, "this release", support(version));
  }
}
