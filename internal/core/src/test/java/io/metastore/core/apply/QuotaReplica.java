package io.metastore.core.apply;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.CountingEngine;
import io.metastore.core.Engines;
import io.metastore.core.backup.store.ArchivedStore;
import io.metastore.core.backup.store.StoreAdoption;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.backup.store.StoreWriter;
import io.metastore.core.compact.PurgeStep;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Proposal;
import io.metastore.core.model.CrashCopy;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RevisionJump;
import io.metastore.core.mvcc.SpillLimit;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Member of {@link QuotaModelTest}, which crashes and is restored. Its drains spill early. */
final class QuotaReplica implements AutoCloseable, LocalProposals {
  private static final SpillLimit TINY = new SpillLimit(7, 1 << 20);

  private final StorageEngineProvider provider;
  private final Path folder;
  private final List<Proposal> log;
  private Path directory;
  private CountingEngine engine;
  private StateMachine machine;
  private List<Reply> replies = List.of();

  QuotaReplica(String engineName, Path folder, List<Proposal> log) throws IOException {
    this.provider = Engines.named(engineName);
    this.folder = folder;
    this.log = log;
    directory = Files.createTempDirectory(folder, engineName);
    engine = new CountingEngine(provider.open(StorageOptions.of(directory)));
    machine = StateMachine.open(engine, this, TINY);
  }

  PublishedView view() {
    return machine.acquire();
  }

  /** Applies the rest of the log in one drain. Returns the last reply, if there is one. */
  List<Reply> catchUp() {
    List<Commit> rest =
        LongStream.rangeClosed(machine.state().appliedIndex() + 1, log.size())
            .mapToObj(this::commit)
            .toList();
    if (!rest.isEmpty()) {
      machine.apply(rest);
    }
    return replies;
  }

  private Commit commit(long index) {
    byte[] entry = EntryCodec.encode(new EntryCodec.Header(1, index), proposals(index));
    return new Commit(index, 1, List.of(ByteBuffer.wrap(entry)));
  }

  private List<Proposal> proposals(long index) {
    return List.of(log.get(Math.toIntExact(index - 1)));
  }

  /** Lets the next drain fail after some of its batches. Returns true if it had more. */
  boolean failDrain(int batches) {
    engine.failCommitsAfter(batches);
    try {
      catchUp();
      return false;
    } catch (StorageException e) {
      return true;
    } finally {
      engine.failCommitsAfter(Integer.MAX_VALUE);
    }
  }

  void purge(int entriesMax) {
    Optional<PurgeStep> step;
    try (PublishedView view = view()) {
      step = PurgeStep.next(view, entriesMax);
    }
    step.ifPresent(next -> machine.applyMaintenance(next.batch()));
  }

  void flush() {
    engine.flush();
  }

  /** Continues with what the disk has at the moment. */
  void crash() throws IOException {
    Path left = newPath();
    CrashCopy.of(directory, left);
    continueIn(left, provider.open(StorageOptions.of(left)));
  }

  /** Writes a backup of records, with all that a replay of the log needs. */
  BackupFile backup() throws IOException {
    Path file = newPath();
    try (PublishedView view = view();
        OutputStream out = Files.newOutputStream(file)) {
      BackupFile.write(new StoreSource(view, 1).forArchive(1), out);
    }
    return BackupFile.open(file);
  }

  /** Continues like the restore of an archive, from a snapshot that the log then follows. */
  void restoreForReplay(BackupFile backup) throws IOException {
    Path next = Files.createDirectory(newPath());
    StorageEngine filled = ArchivedStore.fill(provider.open(StorageOptions.of(next)), backup);
    filled.flush();
    continueIn(next, filled);
  }

  /** Continues as a member of a new cluster, from the records of a backup. */
  void restore(BackupFile backup, BackupHeader header, boolean jumps) throws IOException {
    Path next = Files.createDirectory(newPath());
    StorageEngine filled = provider.open(StorageOptions.of(next));
    try (StoreWriter writer = new StoreWriter(filled, header)) {
      backup.copyTo(writer);
      var _ = writer.finish();
    }
    found(next, filled, jumps);
  }

  /** Continues as a member of a new cluster, from its own checkpoint. */
  void restoreCheckpoint(BackupHeader header, boolean jumps) throws IOException {
    Path checkpoint = newPath();
    Path next = newPath();
    engine.checkpoint(checkpoint);
    provider.restore(checkpoint, next);
    StorageEngine restored = provider.open(StorageOptions.of(next));
    var _ = StoreAdoption.run(restored, header);
    found(next, restored, jumps);
  }

  private void found(Path next, StorageEngine restored, boolean jumps) {
    if (jumps) {
      var _ = RevisionJump.now(restored, 0, 0, 1 << 17, /* knowsGaps= */ true);
    }
    continueIn(next, restored);
  }

  private Path newPath() throws IOException {
    return Files.createTempDirectory(folder, "next").resolve("store");
  }

  private void continueIn(Path next, StorageEngine opened) {
    close();
    directory = next;
    engine = new CountingEngine(opened);
    machine = StateMachine.open(engine, this, TINY);
  }

  @Override
  public Optional<List<Proposal>> find(EntryCodec.Header entry) {
    return Optional.of(proposals(entry.batch()));
  }

  @Override
  public void replied(EntryCodec.Header entry, List<Reply> given) {
    replies = given;
  }

  @Override
  public void close() {
    machine.close();
    engine.close();
  }
}
