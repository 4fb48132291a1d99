package io.metastore.raft.explorer;

import io.metastore.raft.disk.WatchedDisk;
import java.io.File;
import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * Calls that {@link Probing} puts into the classes of Ratis and of the product. They pause threads,
 * and report changes of state to the invariants. Public for those classes only. Thread-safe.
 */
public final class Probes {
  /** Request that a thread handles, and what it has changed so far. */
  private record Handling(Run run, String kind, long term, long termAtStart, Set<String> changes) {
    boolean isStale() {
      return term < termAtStart;
    }

    void appending(Position entry) {
      if (run.isOn() && !changes.contains("log")) {
        run.pauses().appending(term);
        if (isOvertaken()) {
          run.pauses().overtaken("append", /* changing= */ true);
        }
      }
      if (run.isOn()) {
        run.promises().appends(term, entry);
      }
    }

    /** Returns true if the request came in time, and one of a later term is on its way. */
    boolean isOvertaken() {
      return !isStale() && term < run.stage().links.term(run.name());
    }
  }

  /** Run that a thread works for. Threads inherit it from the one that starts the member. */
  private static final ThreadLocal<Optional<Run>> CURRENT =
      new InheritableThreadLocal<>() {
        @Override
        protected Optional<Run> initialValue() {
          return Optional.empty();
        }
      };

  private static final ThreadLocal<Optional<Handling>> HANDLING =
      ThreadLocal.withInitial(Optional::empty);

  /** Runs by their servers and logs, which threads of shared pools also use. */
  private static final Map<Object, Run> OWNERS = new ConcurrentHashMap<>();

  private Probes() {}

  static void enter(Run run) {
    CURRENT.set(Optional.of(run));
  }

  static void leave() {
    CURRENT.remove();
  }

  static void forget(Run run) {
    OWNERS.values().removeIf(run::equals);
  }

  private static Optional<Run> owner(Object part) {
    return Optional.ofNullable(OWNERS.get(part)).filter(run -> !run.isGone());
  }

  /** Follows each release of a lock or monitor. */
  public static void lockLeft(String place, boolean monitor) {
    Optional<Pauses> pauses = CURRENT.get().filter(Run::isOn).map(Run::pauses);
    if (monitor && HANDLING.get().filter(Handling::isOvertaken).isPresent()) {
      pauses.ifPresent(own -> own.overtaken(place, /* changing= */ false));
    } else {
      pauses.ifPresent(own -> own.lockLeft(place, monitor));
    }
  }

  /** Replaces each sync of a file or folder, except the log's. */
  public static void force(FileChannel file, boolean metadata) throws IOException {
    CURRENT.get().filter(Run::isOn).ifPresent(run -> run.pauses().syncing());
    file.force(metadata);
  }

  /** Replaces the sync of the log. */
  public static void forceLog(FileChannel file, boolean metadata) throws IOException {
    CURRENT.get().ifPresent(run -> run.stage().disks.syncing(run, run.logFolder()));
    force(file, metadata);
    long bytes = file.position();
    CURRENT.get().ifPresent(run -> run.disk().synced(bytes));
  }

  /** Precedes the sync of a file or folder by its name. */
  public static void syncing(Object file, Object access) {
    CURRENT.get().ifPresent(run -> run.stage().disks.syncing(run, (Path) file));
  }

  /** Precedes the write by which a member tests a disk. */
  public static void probing(Object disk) {
    syncing(((WatchedDisk) disk).path(), disk);
  }

  /** Replaces the sync of the log's mark, which lies beside the store. */
  public static void sync(FileDescriptor file) throws IOException {
    CURRENT.get().ifPresent(run -> run.stage().disks.syncing(run, run.directory()));
    file.sync();
  }

  /** Precedes each commit of an engine. */
  static void committing(int number) {
    CURRENT.get().ifPresent(run -> run.stage().disks.committing(run));
  }

  /** Precedes the opening of the log's newest file. */
  public static void opening(File file, boolean append) {
    CURRENT.get().ifPresent(run -> run.disk().opened(file.toPath(), append ? file.length() : 0));
  }

  /** Follows the write of an entry to the log's file. */
  public static void written(Object stream, Object entry) {
    CURRENT.get().ifPresent(run -> run.disk().written(Position.of((LogEntryProto) entry)));
  }

  /** Follows the write of term and vote to the disk. */
  public static void voteWritten(Object log, Object metadata) {
    owner(log).ifPresent(run -> new LogEvents(run).voteWritten((RaftStorageMetadata) metadata));
  }

  /** Precedes the start of a server. */
  public static void starting(Object server) {
    CURRENT
        .get()
        .ifPresent(
            run -> {
              OWNERS.put(server, run);
              run.identify(((Division) server).getId().toString());
            });
  }

  /** Follows the opening of a log, whose entries are all on the disk. */
  public static void opened(Object opened) throws IOException {
    Optional<Run> run = CURRENT.get();
    if (run.isPresent()) {
      OWNERS.put(opened, run.get());
      new LogEvents(run.get()).opened((RaftLog) opened);
    }
  }

  /** Precedes the addition of an entry to a log. */
  public static void appending(Object log, Object entry) {

    HANDLING.get().ifPresent(request -> request.appending(Position.of((LogEntryProto) entry)));

    changing("log");
    owner(log).ifPresent(run -> new LogEvents(run).appending((RaftLog) log, (LogEntryProto) entry));
  }

  /** Replaces the increase of a log's commit index, which happens under the log's lock. */
  public static boolean commit(
      RaftLogIndex commitIndex,
      long index,
      Consumer<Object> logger,
      Object log,
      long term,
      boolean leads) {
    changing("commit index");
    owner(log).ifPresent(run -> new LogEvents(run).committing((RaftLog) log, index, term, leads));
    return commitIndex.updateIncreasingly(index, logger);
  }

  /** Precedes a candidacy without an election timeout. */
  public static void standing(Object failover, Object server) {
    owner(server).ifPresent(run -> new LogEvents(run).standing());
  }

  /** Precedes the application of an entry, on the run's own thread. */
  public static void applying(Object applier, Object entry) {
    CURRENT
        .get()
        .filter(run -> !run.isGone())
        .ifPresent(run -> new LogEvents(run).applying((LogEntryProto) entry));
  }

  /** Precedes the commit stage's work on entries, on the run's own thread. */
  public static void draining(Object stage, Object entries) {
    CURRENT.get().filter(Run::isOn).ifPresent(run -> run.pauses().applying());
  }

  /** Precedes the write of a configuration to its own file. */
  public static void storing(Object storage, Object entry) {
    Path folder = ((RaftStorage) storage).getStorageDir().getRoot().toPath();
    CURRENT
        .get()
        .filter(run -> !run.isGone() && run.owns(folder))
        .ifPresent(run -> new LogEvents(run).storing((LogEntryProto) entry));
  }

  /** Follows the rebuild of a wrong store, on the run's own thread. */
  public static void rebuilt() {
    CURRENT.get().ifPresent(run -> run.node().ifPresent(new LogEvents(run)::rebuilt));
  }

  /** Precedes the change from a candidate to a leader, under the server's monitor. */
  public static void elected(Object server) {
    owner(server).ifPresent(run -> new LogEvents(run).elected((Division) server));
  }

  /** Precedes the handling of a request of a leader or candidate. */
  public static void handling(Object server, Object request) {
    Division division = (Division) server;
    long now = division.getInfo().getCurrentTerm();
    long term =
        switch (request) {
          case AppendEntriesRequestProto append -> append.getLeaderTerm();
          case InstallSnapshotRequestProto notice -> notice.getLeaderTerm();
          case RequestVoteRequestProto vote ->
              vote.getPreVote() ? Long.MAX_VALUE : vote.getCandidateTerm();
          default -> throw new IllegalArgumentException(request.getClass().getName());
        };
    HANDLING.set(
        owner(server)
            .map(
                run ->
                    new Handling(
                        run, request.getClass().getSimpleName(), term, now, new TreeSet<>())));
  }

  /** Precedes each change of a part of a server's state. */
  public static void changing(String part) {
    HANDLING.get().ifPresent(request -> request.changes().add(part));
  }

  /** Follows the handling of a request. */
  public static void handled(Object server) {
    HANDLING.get().filter(Handling::isStale).ifPresent(Probes::requireNoChange);
    HANDLING.remove();
  }

  private static void requireNoChange(Handling stale) {
    Trace trace = stale.run().stage().trace;
    trace.count("requests of earlier terms");
    if (!stale.changes().isEmpty()) {
      trace.violation(
          Invariant.REJECTED_CHANGES_NOTHING,
          "%s changes %s for a %s of term %d in term %d"
              .formatted(
                  stale.run().name(),
                  stale.changes(),
                  stale.kind(),
                  stale.term(),
                  stale.termAtStart()));
    }
  }
}
