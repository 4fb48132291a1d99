package io.metastore.raft.ratis.offline;

import io.metastore.api.file.FileTrees;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.StoreState;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import io.metastore.raft.ratis.file.NewLog;
import io.metastore.raft.ratis.peer.RatisIds;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * First log of a cluster that does not begin with an empty store. The configuration of its founders
 * is an entry in a new term, after everything that the store has.
 *
 * <pre>
 *   members of a backup     store at 812, term 5     log 813, term 6: voters n1 n2 n3
 *   the last of a cluster   store at 815, term 5     log 816, term 6: voter n1
 *                                                      817, term 6: remove n2 n3
 * </pre>
 *
 * <p>A log from entry 0 would be wrong: a member that joins later would get the log alone, and not
 * what the store had before. Stateless.
 */
public final class FoundingLog {
  private FoundingLog() {}

  /**
   * Creates the log of a member with a filled store, durably.
   *
   * @param logs folder of all logs; must exist
   * @param state state of the store, the same on all founders
   */
  public static void create(Path logs, DataDirectory.Identity identity, StoreState state)
      throws IOException {
    NewLog.create(
        LogFiles.folder(logs, identity.clusterId()),
        List.of(configuration(identity, state.appliedIndex() + 1, state.appliedTerm() + 1)));
  }

  /**
   * Creates the log of the only founder, durably.
   *
   * @param directory directory of the member in its old cluster
   * @param identity identity of the member in the new cluster
   * @param state state of the store, which has the whole old log
   * @throws StartException if the old log is damaged
   */
  public static void create(
      DataDirectory directory, DataDirectory.Identity identity, StoreState state)
      throws IOException, StartException {
    LogFiles old =
        LogFiles.read(LogFiles.folder(directory.log(), directory.identity().clusterId()));
    long index = state.appliedIndex() + 1;
    long term = old.term() + 1;
    Path log = LogFiles.folder(directory.log(), identity.clusterId());
    NewLog.create(
        log, List.of(configuration(identity, index, term), removal(identity, index + 1, term)));
  }

  /**
   * Gives a restored directory to a cluster with another id, durably.
   *
   * @param directory directory of an only founder, which has committed nothing
   */
  public static void move(DataDirectory directory, DataDirectory.Identity identity)
      throws IOException, StartException {
    Path old = LogFiles.folder(directory.log(), directory.identity().clusterId());
    List<LogEntryProto> entries = new ArrayList<>();
    LogFiles.read(old).forEach(0, Long.MAX_VALUE, entries::add);
    NewLog.create(LogFiles.folder(directory.log(), identity.clusterId()), entries);
    directory.moveTo(identity);
    FileTrees.delete(old);
  }

  private static LogEntryProto configuration(
      DataDirectory.Identity identity, long index, long term) {
    RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
    // Sorted, because the entry must be the same on all members.
    new TreeMap<>(identity.founders())
        .forEach(
            (id, address) ->
                voters.addPeers(RatisIds.raftPeer(id, address, false).getRaftPeerProto()));
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(voters)
        .build();
  }

  /** Returns the entry that removes all other members from the table of members. */
  private static LogEntryProto removal(DataDirectory.Identity identity, long index, long term) {
    Proposal command =
        Proposal.newBuilder()
            .setMember(MemberCommand.newBuilder().setSole(identity.memberId()))
            .build();
    // An origin of its own, like that of a run of a member; never 0.
    EntryCodec.Header header = new EntryCodec.Header(new SecureRandom().nextLong() | 1L, 1);
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setCallId(1)
                .setLogData(
                    UnsafeByteOperations.unsafeWrap(
                        EntryGroup.join(List.of(EntryCodec.encode(header, List.of(command)))))))
        .build();
  }
}
