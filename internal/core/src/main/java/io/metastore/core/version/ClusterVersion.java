package io.metastore.core.version;

import io.metastore.core.message.VersionRecord;
import io.metastore.core.message.VersionSupport;
import java.net.ProtocolException;
import java.util.List;
import java.util.Optional;

/**
 * Table of the cluster versions, and of what each one allows. A cluster has one replicated version.
 * Its members write nothing that a release of that version does not understand, so each can go back
 * to such a release until the version is raised.
 *
 * <p>A new command, a new field of a command or a new format needs a new row here, and the code
 * that writes it must ask for the version first. A test compares the rows with the log's messages.
 */
public enum ClusterVersion {
  /**
   * Version of a cluster that has stored none. Release 0.0.2 called itself by the name in this row.
   */
  V2(2, "0.1.0-SNAPSHOT", 2, List.of()),

  /**
   * All members introduce themselves, and so keep what an earlier incarnation has promised. The
   * command that sets a version is the only one that may be proposed before its version.
   */
  V3(
      3,
      "0.1.0",
      3,
      List.of(
          "metastorepb.MemberCommand.version",
          "metastorepb.VersionRecord.number",
          "metastorepb.VersionRecord.release")),

  /**
   * The store has the origins of revisions. A leader writes the time into entries at every version,
   * because it has no lasting effect below this one, and earlier releases skip it.
   */
  V4(4, "0.2.0", 4, List.of("metastorepb.Entry.time_micros")),

  /**
   * A learner may be a replica. The directory keeps its format, because release 0.2.0 refuses a
   * store of a later version.
   */
  V5(5, "0.3.0", 4, List.of("etcdserverpb.Member.metastore_replica")),

  /** A backup may consist of the files of the engine's checkpoint. */
  V6(6, "0.5.0", 4, List.of()),

  /** RocksDB may keep large values in blob files. */
  V7(7, "0.8.0", 4, List.of()),

  /**
   * Large values are packed. Members prove a key of their cluster to each other. Revisions may have
   * gaps. Prefixes may have quotas. A stop may seal the cluster. Roles may allow operations.
   */
  V8(
      8,
      "0.9.0",
      4,
      List.of(
          "metastorepb.Proposal.unpacked_size",
          "etcdserverpb.PutRequest.metastore_length",
          "etcdserverpb.PutRequest.metastore_codec",
          "etcdserverpb.PutRequest.metastore_checksum",
          "metastorepb.BackupVersion.length",
          "metastorepb.BackupVersion.codec",
          "metastorepb.BackupVersion.checksum",
          "metastorepb.MemberCommand.peer_key",
          "metastorepb.MemberCommand.key_holder",
          "metastorepb.PeerKeyChange.expected",
          "metastorepb.PeerKeyChange.next",
          "metastorepb.PeerKeyRecord.fingerprint",
          "metastorepb.PeerKeyRecord.required",
          "metastorepb.KeyHolder.member",
          "metastorepb.KeyHolder.fingerprint",
          "metastorepb.KeyHolder.guards_clients",
          "metastorepb.Proposal.quota",
          "metastorepb.QuotaCommand.set",
          "metastorepb.QuotaCommand.remove",
          "metastorepb.QuotaCommand.correct",
          "metastorepb.QuotaSetRequest.prefix",
          "metastorepb.QuotaSetRequest.bytes_max",
          "metastorepb.QuotaSetRequest.keys_max",
          "metastorepb.QuotaRemoveRequest.prefix",
          "metastorepb.QuotaCorrections.corrections",
          "metastorepb.QuotaCorrection.serial",
          "metastorepb.QuotaCorrection.mark",
          "metastorepb.QuotaCorrection.difference",
          "metastorepb.QuotaCounters.keys",
          "metastorepb.QuotaCounters.live_bytes",
          "metastorepb.QuotaCounters.history_bytes",
          "metastorepb.AuthCommand.role_operation",
          "metastorepb.RoleOperationChange.role",
          "metastorepb.RoleOperationChange.operation",
          "metastorepb.RoleOperationChange.allowed",
          "authpb.Role.metastore_operations",
          "metastorepb.TokenIssue.prefix_digest",
          "metastorepb.MemberCommand.seal",
          "metastorepb.SealChange.expected",
          "metastorepb.SealChange.next",
          "metastorepb.Seal.sealed",
          "metastorepb.Seal.index",
          "metastorepb.Seal.epoch",
          "metastorepb.Seal.archive"));

  /** The oldest version that this release supports. Stored data may have any version. */
  public static final ClusterVersion OLDEST = V2;

  /** The newest version of the previous release. Each other member must support it. */
  public static final ClusterVersion PREVIOUS = V8;

  /** The newest version that this release supports, and that of a new cluster. */
  public static final ClusterVersion NEWEST = V8;

  private final int number;
  private final String release;
  private final int directoryFormat;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> logFields;

  ClusterVersion(int number, String release, int directoryFormat, List<String> logFields) {
    this.number = number;
    this.release = release;
    this.directoryFormat = directoryFormat;
    this.logFields = logFields;
  }

  /** Returns the number of this version. */
  public int number() {
    return number;
  }

  /** Returns the first release that supports this version. */
  public String release() {
    return release;
  }

  /** Returns the format of a data directory, by which an earlier release refuses it. */
  public int directoryFormat() {
    return directoryFormat;
  }

  /** Returns the full names of the fields that log entries may have from this version on. */
  List<String> logFields() {
    return logFields;
  }

  /** Returns this version as it is stored and sent. */
  public VersionRecord record() {
    return VersionRecord.newBuilder().setNumber(number).setRelease(release).build();
  }

  /** Returns the version with a number; empty if this release does not support it. */
  public static Optional<ClusterVersion> of(int number) {
    for (ClusterVersion version : values()) {
      if (version.number == number) {
        return Optional.of(version);
      }
    }
    return Optional.empty();
  }

  /** Returns what a member of this release announces in a cluster of a version. */
  public static VersionSupport support(VersionRecord current) {
    return VersionSupport.newBuilder()
        .setMin(OLDEST.number)
        .setMax(NEWEST.number)
        .setCurrent(current)
        .build();
  }

  /**
   * Returns why a member cannot work with a version, with the remedy; empty if it can.
   *
   * @param who the member, as the subject of a sentence
   */
  public static Optional<String> misfit(VersionRecord version, String who, VersionSupport support) {
    String fact =
        "the cluster version is %d, and %s supports %d to %d: "
            .formatted(version.getNumber(), who, support.getMin(), support.getMax());
    if (version.getNumber() > support.getMax()) {
      return Optional.of(
          fact
              + "it needs a release with that version (MetaStore "
              + version.getRelease()
              + " or later)");
    }
    return version.getNumber() < support.getMin()
        ? Optional.of(fact + "run `metastore upgrade finalize` with an earlier release first")
        : Optional.empty();
  }

  /** Returns why this release cannot work with a version; empty if it can. */
  public static Optional<String> misfit(VersionRecord version) {
    return misfit(version, "this release", support(version));
  }

  /**
   * Refuses another member whose release is older than the previous one.
   *
   * @param who the other member, as the subject of a sentence
   * @param theirs empty if it has announced nothing
   */
  public static void requireRecent(String who, VersionSupport theirs) throws ProtocolException {
    if (theirs.getMax() < PREVIOUS.number()) {
      throw new ProtocolException(
          ("%s runs a release before MetaStore %s, which cannot work with this one: either upgrade all members to"
                  + " %<s first, or stop all members and start them on this release")
              .formatted(who, PREVIOUS.release()));
    }
  }
}
