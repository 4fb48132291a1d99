package io.metastore.raft.explorer;

import io.metastore.raft.Node;
import io.metastore.raft.Nodes;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;

/** Translation of the changes in one run of Ratis into events for {@link LogInvariants}. */
final class LogEvents {
  private final Run run;
  private final Stage stage;
  private final String name;

  LogEvents(Run run) {
    this.run = run;
    this.stage = run.stage();
    this.name = run.name();
  }

  void opened(RaftLog log) throws IOException {
    Position previous = Position.NONE;
    long last = Position.of(log.getLastEntryTermIndex()).index();
    for (long index = Math.max(0, log.getStartIndex()); index <= last; index++) {
      LogEntryProto entry = log.get(index);
      if (entry != null) {
        report(entry, previous);
        previous = Position.of(entry);
        stage.logs.synced(name, previous);
      }
    }
    stage.trace.event(name + " has a log up to " + previous);
  }

  void appending(RaftLog log, LogEntryProto entry) {
    report(entry, Position.of(log.getLastEntryTermIndex()));
    if (entry.hasConfigurationEntry()) {
      stage.trace.event(name + " appends " + Position.of(entry) + ", voters " + voters(entry));
      stage.replicas.configured(voters(entry));
      stage.instances.configured(entry.getConfigurationEntry(), voters(entry));
      countChange(entry.getConfigurationEntry());
      // Not for the entry with which a term begins: an election has moments of its own.
      if (Position.of(log.getLastEntryTermIndex()).term() == entry.getTerm()) {
        stage.moment(Moment.CONFIGURATION, name);
      }
    }
  }

  private void countChange(RaftConfigurationProto configuration) {
    int before = configuration.getOldPeersCount();
    int after = configuration.getPeersCount();
    if (before > 0 && before != after && stage.logs.latestLeader().equals(Optional.of(name))) {
      stage.trace.count("changes from " + before + " to " + after + " voters");
    }
  }

  private void report(LogEntryProto entry, Position previous) {
    stage.logs.appended(
        name,
        Position.of(entry),
        entry.toByteString().hashCode(),
        previous,
        entry.hasConfigurationEntry() ? Optional.of(voters(entry)) : Optional.empty());
  }

  private Voters voters(LogEntryProto entry) {
    RaftConfigurationProto configuration = entry.getConfigurationEntry();
    Function<RaftPeerProto, String> address = RaftPeerProto::getAddress;
    return new Voters(
        names(configuration.getPeersList(), address),
        names(configuration.getOldPeersList(), address));
  }

  private <P> Set<String> names(Collection<P> peers, Function<P, String> address) {
    return peers.stream().map(address).map(stage::name).collect(Collectors.toSet());
  }

  void committing(RaftLog log, long index, long term, boolean leads) {
    List<Position> entries =
        LongStream.rangeClosed(log.getLastCommittedIndex() + 1, index)
            .mapToObj(at -> Position.of(log.getTermIndex(at)))
            .filter(entry -> !entry.equals(Position.NONE))
            .toList();
    if (leads) {
      stage.trace.event(name + " commits " + entries.getLast());
      stage.trace.count("commits");
      stage.logs.leaderCommits(name, term, entries);
    } else {
      entries.forEach(entry -> stage.logs.requireCommitted(name, "commits", entry));
    }
  }

  void applying(LogEntryProto entry) {
    stage.logs.requireCommitted(name, "applies", Position.of(entry));
    run.applied(entry.getIndex());
  }

  /** A start may store older configurations again, because it applies its log again. */
  void storing(LogEntryProto entry) {
    long before = run.stores(entry.getIndex());
    if (entry.getIndex() < before) {
      stage.trace.violation(
          Invariant.CONFIGURATION_KEPT,
          "%s stores the configuration of entry %d over that of entry %d"
              .formatted(name, entry.getIndex(), before));
    }
  }

  void rebuilt(Node node) {
    long stored = Nodes.storedIndex(node);
    long committed = node.consensus().committedIndex();
    stage.trace.event(name + " has rebuilt its store up to " + stored);
    stage.trace.count("rebuilt stores");
    if (stored > committed) {
      stage.trace.violation(
          Invariant.STORE_WITHIN_LOG,
          "%s has a store up to entry %d, and has committed up to %d"
              .formatted(name, stored, committed));
    }
  }

  void voteWritten(RaftStorageMetadata vote) {
    stage.elections.written(name, vote.getTerm(), stage.name(String.valueOf(vote.getVotedFor())));
  }

  void standing() {
    stage.trace.event(name + " takes its leader for dead");
    stage.trace.count("early candidacies");
  }

  void elected(Division server) {
    long term = server.getInfo().getCurrentTerm();
    Position last = Position.of(server.getRaftLog().getLastEntryTermIndex());
    SnapshotInfo snapshot = server.getStateMachine().getLatestSnapshot();
    if (snapshot != null && last.index() < snapshot.getIndex()) {
      last = Position.of(snapshot.getTermIndex());
    }
    RaftConfiguration used = server.getRaftConf();
    Voters voters =
        new Voters(
            names(used.getCurrentPeers(), RaftPeer::getAddress),
            names(used.getPreviousPeers(), RaftPeer::getAddress));
    stage.trace.event("%s leads term %d, last %s, voters %s".formatted(name, term, last, voters));
    stage.replicas.requireVoter(name, "leads term " + term);
    stage.trace.count("elections");
    stage.trace.count("elections among " + voters.current().size());
    stage.logs.elected(name, term, last, voters, used.getLogEntryIndex());
    stage.moment(Moment.ELECTED, name);
  }
}
