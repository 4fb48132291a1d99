package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.RecoveryState;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovery of a cluster whose majority is lost, from the data of one instance. {@link
 * RecoveryOffer} decides when. This class keeps the code, makes the new cluster, and undoes each
 * recovery that has not succeeded. Belongs to one thread.
 */
final class QuorumRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumRecovery.class);

  private final NodeOptions options;
  private final Path directory;
  private final StateFile file;
  private final String addresses;
  // False if the file is known to have no code.
  private boolean mayHaveCode = true;

  QuorumRecovery(NodeOptions options, AutoCluster settings, StateFile file) {
    this.options = options;
    this.file = file;
    directory = options.member().dataDirectory();
    addresses = String.join(",", settings.addresses());
  }

  /** Tells an offer the code that the instance had before a stop or a pause. */
  void resume(RecoveryOffer offer) throws IOException {
    RecoveryState state = file.read();
    offer.resume(
        state.getUnanswered().equals(addresses) ? "" : state.getCode(),
        Duration.ofMillis(System.currentTimeMillis() - state.getCodeMillis()));
  }

  /** Records that a code is valid now. */
  void keepCode(RecoveryOffer offer) {
    mayHaveCode = true;
    try {
      file.update(
          state ->
              state
                  .setCode(offer.code())
                  .setCodeMillis(System.currentTimeMillis())
                  .setUnanswered(offer.sawAll() ? "" : addresses));
    } catch (IOException e) {
      LOG.debug("the recovery code will not outlast a restart", e);
    }
  }

  void forgetCode() throws IOException {
    if (mayHaveCode) {
      file.update(state -> state.clearCode().clearCodeMillis().clearUnanswered());
    }
    mayHaveCode = false;
  }

  /** Sets the member's data aside, until {@link #undo} or {@link #confirm}. */
  void setAside(DataDirectory.Identity member) throws IOException, StartException {
    file.update(state -> state.setFormerMember(member.memberId()));
    SetAside.move(directory, member.memberId());
  }

  /** Sets the member's data aside, and makes the founder of a new cluster from them. */
  void run(DataDirectory.Identity lost) throws IOException, StartException {
    setAside(lost);
    Path former = SetAside.folder(directory, lost.memberId());
    Optional<Copies.Copy> better =
        Copies.hasCaughtUp(former)
            ? Optional.empty()
            : new Copies(options).bestAside(lost.clusterId());
    restore(better.map(Copies.Copy::folder).orElse(former), lost.clusterId());
  }

  /** Undoes a recovery whose cluster has committed nothing, as the old one may have gone on. */
  void undo() throws IOException, StartException {
    adoptFormerFiles();
    RecoveryState state = file.read();
    long former = state.getFormerMember();
    Optional<DataDirectory.Identity> owner = DataDirectory.owner(directory);
    if (owner.isEmpty()
        || (owner.get().memberId() != former && !DataDirectory.hasCommitted(directory))) {
      // A person may have restored a backup since.
      if (state.getProvisional() && ClusterNote.RESTORED.read(directory).isEmpty()) {
        SetAside.discardRestore(directory);
      }
      if (former != 0) {
        SetAside.moveBack(directory, former);
      }
    }
    confirm();
  }

  /** Keeps the directory as it is now. */
  void confirm() throws IOException {
    file.update(state -> state.clearFormerMember().clearProvisional());
  }

  /** Release 0.8.0 has a file for each fact. Only its order says where the data are. */
  private void adoptFormerFiles() throws IOException {
    Path order = directory.resolve("recovery-order");
    if (Files.exists(order)) {
      long former = Long.parseUnsignedLong(SealedFile.readText(order), 16);
      file.update(state -> state.setFormerMember(former));
    }
    for (String fact : List.of("order", "from-archive", "failure", "code", "doubt", "claim")) {
      if (Files.exists(directory.resolve("recovery-" + fact))) {
        Files.delete(directory.resolve("recovery-" + fact));
      }
    }
  }

  private void restore(Path former, long lostCluster) throws IOException, StartException {
    MemberOptions member = options.member();
    // A random token gives the member and the cluster new ids.
    var cluster =
        ClusterOptions.ofNew(options.cluster().initialCluster(), UUID.randomUUID().toString());
    try (StoppedMember source = StoppedMember.openWithWholeLog(former, options.engine())) {
      MemberRestore.Restored restored =
          MemberRestore.of(options, cluster).runAsSuccessor(source.contents(), lostCluster);
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("name", member.name())
          .addKeyValue("revision", restored.revision())
          .addKeyValue("former-data", former)
          .log("this instance has recovered the cluster from its data");
    }
  }
}
