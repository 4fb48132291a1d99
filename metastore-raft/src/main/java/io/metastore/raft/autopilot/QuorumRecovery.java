package io.metastore.raft.autopilot;

import io.metastore.api.file.DurableFiles;
import io.metastore.core.message.InstanceState;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovery of a cluster whose majority is lost, from the data of one instance.
 *
 * <p>An instance that finds no leader issues a random code, and withdraws it when there is a
 * leader. So a code that is forgotten in the settings cannot split the cluster at a later outage.
 *
 * <p>Belongs to one thread.
 */
final class QuorumRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumRecovery.class);

  /**
   * Far more revisions than the lost voters can have been ahead, so fencing tokens keep growing.
   */
  static final long REVISION_BUMP = 1_000_000_000;

  private final NodeOptions options;
  private final Path directory;
  private final Path codeFile;
  // Has the id of the member whose data the next start recovers.
  private final Path orderFile;
  private boolean mayHaveCode = true;

  QuorumRecovery(NodeOptions options) {
    this.options = options;
    directory = options.member().dataDirectory();
    codeFile = directory.resolve("recovery-code");
    orderFile = directory.resolve("recovery-order");
  }

  /** Returns what an operator can do for instances that have no leader. */
  static String advice(List<InstanceState> all) {
    String wait = "the cluster has no leader, and waits for its voters to return with their disks";
    return all.stream()
        .filter(InstanceState::hasLast)
        .max(
            Comparator.comparingLong((InstanceState one) -> one.getLast().getTerm())
                .thenComparingLong(one -> one.getLast().getIndex())
                .thenComparing(InstanceState::getName))
        .filter(latest -> !latest.getIssuedCode().isEmpty())
        .map(
            latest ->
                "%s. If most of them are lost for good, start any instance with the recovery code %s. The cluster then goes on with the data of instance %s, which %s"
                    .formatted(
                        wait,
                        latest.getIssuedCode(),
                        latest.getName(),
                        latest.getLast().getTerm() == 0
                            ? "has received no data at all"
                            : "may lack the latest writes"))
        .orElse(wait);
  }

  /** Returns the code of the present outage, which outlasts a restart. */
  String issueCode() throws IOException {
    mayHaveCode = true;
    if (Files.notExists(codeFile)) {
      SealedFile.writeText(
          codeFile, "r" + HexFormat.of().toHexDigits(new SecureRandom().nextLong()));
    }
    return SealedFile.readText(codeFile);
  }

  void withdrawCode() throws IOException {
    if (mayHaveCode && Files.deleteIfExists(codeFile)) {
      DurableFiles.syncDirectory(directory);
    }
    mayHaveCode = false;
  }

  /** Makes the next start recover. */
  void order(long member) throws IOException {
    SealedFile.writeText(orderFile, MemberIds.hex(member));
  }

  /**
   * Sets the member's data aside, and makes the founder of a new cluster from them. The next start
   * completes a run that was interrupted.
   */
  void runIfOrdered() throws IOException, StartException {
    if (!Files.exists(orderFile)) {
      return;
    }
    long former = Long.parseUnsignedLong(SealedFile.readText(orderFile), 16);
    if (DataDirectory.owner(directory).filter(owner -> owner.memberId() == former).isPresent()) {
      SetAside.move(directory, former);
    }
    if (!DataDirectory.holdsMember(directory)) {
      restore(SetAside.folder(directory, former));
    }
    withdrawCode();
    Files.delete(orderFile);
  }

  private void restore(Path former) throws IOException, StartException {
    MemberOptions member = options.member();
    // A random token gives the member and the cluster new ids.
    var cluster =
        ClusterOptions.ofNew(options.cluster().initialCluster(), UUID.randomUUID().toString());
    try (StoppedMember source = StoppedMember.openWithWholeLog(former, options.engine())) {
      MemberRestore.Restored restored =
          new MemberRestore(
                  member.name(), directory, options.engine(), cluster, member.log().directory())
              .runAsSuccessor(source.contents(), REVISION_BUMP);
      LogLine.warn(LOG)
          .addKeyValue("name", member.name())
          .addKeyValue("revision", restored.revision())
          .addKeyValue("former-data", former)
          .log("this instance has recovered the cluster from its data");
    }
  }
}
