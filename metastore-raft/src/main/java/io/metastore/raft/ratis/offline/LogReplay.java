package io.metastore.raft.ratis.offline;

import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.message.LastEntry;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.DamagedLog;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Application of a member's log to its store while the member does not run. Stateless. */
public final class LogReplay {
  private LogReplay() {}

  /** Returns true if the log has a command after an index. */
  public static boolean hasCommandsAfter(DataDirectory directory, long index)
      throws IOException, StartException {
    AtomicBoolean found = new AtomicBoolean();
    LogFiles.read(LogFiles.folder(directory.log(), directory.identity().clusterId()))
        .forEach(
            index + 1,
            Long.MAX_VALUE,
            entry -> found.compareAndSet(false, entry.hasStateMachineLogEntry()));
    return found.get();
  }

  /**
   * Applies the entries that the store does not have.
   *
   * @param last index of the last entry to apply; the log may end before it
   * @throws StartException if the log is damaged
   */
  public static void apply(DataDirectory directory, StateMachine store, long last)
      throws IOException, StartException {
    LogFiles.read(LogFiles.folder(directory.log(), directory.identity().clusterId()))
        .forEach(
            store.state().appliedIndex() + 1,
            last,
            entry -> {
              if (entry.hasStateMachineLogEntry()) {
                var _ = store.apply(List.of(commit(entry)));
              }
            });
  }

  /**
   * Applies all entries, committed or not, and moves the store's position to the end of the log.
   *
   * @throws StartException if the log is damaged
   */
  public static void applyAll(DataDirectory directory, StateMachine store)
      throws IOException, StartException {
    apply(directory, store, Long.MAX_VALUE);
    LastEntry last =
        LogFiles.read(LogFiles.folder(directory.log(), directory.identity().clusterId()))
            .lastEntry();
    if (last.getIndex() > store.state().appliedIndex()) {
      var _ = store.apply(List.of(new Commit(last.getIndex(), last.getTerm(), List.of())));
    }
  }

  /**
   * Passes the intact entries after an index to a visitor, from a log that may be damaged. Ratis'
   * own entries become commits without commands.
   *
   * @return true if the log ends in something that is no entry
   */
  public static boolean forEachIntact(DataDirectory directory, long after, Consumer<Commit> visitor)
      throws IOException {
    return new DamagedLog(LogFiles.folder(directory.log(), directory.identity().clusterId()))
        .forEachIntact(after + 1, entry -> visitor.accept(commit(entry)));
  }

  private static Commit commit(LogEntryProto entry) {
    return new Commit(
        entry.getIndex(),
        entry.getTerm(),
        EntryGroup.split(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
  }
}
