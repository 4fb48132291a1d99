package io.metastore.raft.ratis.file;

import io.metastore.api.file.DurableFiles;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Log that {@link LogFiles} refuses. Entries that the store has durably are needed only by members
 * that lag, and those can fetch a snapshot. So the log may begin after such damage, as after a
 * purge:
 *
 * <pre>
 *   log_0-40   log_inprogress_41: 41 … 57 ### 61 … 90      the store ends at entry 80
 *              log_inprogress_61: 61 … 90
 * </pre>
 *
 * <p>The shorter segment is checked and named before any file is deleted. After a crash in between,
 * the older files count as damage again.
 *
 * @param member folder of the log, which must not be in use
 */
public record DamagedLog(Path member) {
  /**
   * What the store knows about the log.
   *
   * @param applied last entry that the store has durably
   * @param had index of an entry that the log once had; a log that ends before it has lost entries
   * @param alone true if no other member relies on entries that this one has not applied
   * @param standAlone records durably that the store needs no entry in the log
   */
  public record Store(Path folder, long applied, long had, boolean alone, Runnable standAlone) {}

  private Path folder() {
    return member.resolve(LogFiles.CURRENT);
  }

  /**
   * Removes the beginning of the log with its damage.
   *
   * @throws StartException if an entry that the store lacks may be damaged; nothing has changed
   */
  public void dropApplied(Store store) throws IOException, StartException {
    LogFiles.requireMetadata(folder());
    List<LogSegmentFile> all = LogFiles.list(folder());
    List<LogSegmentFile> old =
        all.stream().filter(file -> file.first() <= store.applied() + 1).toList();
    if (old.isEmpty() || store.applied() == 0) {
      throw inDoubt();
    }
    LogSegmentFile file = old.getLast();
    List<LogSegmentFile> kept = new ArrayList<>(all.subList(old.size(), all.size()));
    SegmentRemains remains = SegmentRemains.of(file);
    // The last one, because a value in a damaged record may look like entries.
    Optional<SegmentRemains.Run> rest =
        remains.runs().reversed().stream()
            .filter(run -> run.first() <= store.applied() + 1 && run.next() > store.applied())
            .findFirst();
    List<Path> dropped = new ArrayList<>(old.stream().map(LogSegmentFile::path).toList());
    if (rest.isPresent()) {
      long first = rest.get().first();
      Path shorter =
          folder()
              .resolve(
                  file.isOpen() ? "log_inprogress_" + first : "log_" + first + "-" + file.last());
      Path unnamed = folder().resolve("segment.tmp");
      try {
        remains.writeFrom(rest.get(), unnamed);
        kept.addFirst(new LogSegmentFile(unnamed, first, file.last()));
        LogFiles.readSegments(folder(), kept)
            .requireAll(store.folder(), store.applied(), 0, store.had());
        DurableFiles.replace(unnamed, shorter);
      } finally {
        Files.deleteIfExists(unnamed);
      }
      dropped.remove(shorter);
    } else if (kept.isEmpty() && endsInStore(file, remains, store)) {
      store.standAlone().run();
    } else {
      throw inDoubt();
    }
    DurableFiles.syncDirectory(folder());
    for (Path path : dropped) {
      Files.delete(path);
    }
    DurableFiles.syncDirectory(folder());
  }

  /** Returns true if no acknowledged entry followed the store's last one, which is damaged. */
  private boolean endsInStore(LogSegmentFile last, SegmentRemains remains, Store store)
      throws IOException {
    Path configuration = folder().resolve(LogFiles.CONFIGURATION);
    return last.isOpen()
        && last.first() <= store.applied()
        && store.had() == store.applied()
        && remains.isReadable()
        && remains.runs().stream().allMatch(run -> run.next() <= store.applied())
        && Files.exists(configuration)
        && LogEntryProto.parseFrom(SealedFile.read(configuration).orElseThrow()).getIndex()
            <= store.applied()
        && (store.alone() || remains.endsWithBroken(store.applied()));
  }

  private static StartException inDoubt() {
    return StartException.damaged("the damage may include entries that the store lacks");
  }

  /**
   * Passes all intact entries from an index on to a visitor, in their order. There may be gaps.
   *
   * @return true if the log ends in something that is no entry
   */
  public boolean forEachIntact(long from, LogFiles.Visitor visitor) throws IOException {
    boolean broken = false;
    AtomicLong next = new AtomicLong(from);
    for (LogSegmentFile file : LogFiles.list(folder())) {
      if (file.last() >= from) {
        SegmentRemains remains = SegmentRemains.of(file);
        for (SegmentRemains.Run run : remains.runs()) {
          remains.forEach(
              run,
              entry -> {
                if (entry.getIndex() >= next.get()) {
                  next.set(entry.getIndex() + 1);
                  visitor.entry(entry);
                }
              });
        }
        broken = remains.hasBrokenEnd();
      }
    }
    return broken;
  }
}
