package io.metastore.raft.autopilot;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.core.message.RecoveryState;
import io.metastore.raft.directory.MemberFiles;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** File with the {@link RecoveryState} of an instance. It is absent while empty. Thread-safe. */
final class StateFile {
  private final Path directory;
  private final Path file;
  private final ReentrantLock changing = new ReentrantLock();

  StateFile(Path directory) {
    this.directory = directory;
    file = directory.resolve(MemberFiles.RECOVERY);
  }

  RecoveryState read() throws IOException {
    return Files.exists(file)
        ? RecoveryState.parseFrom(
            SealedFile.read(file).orElseThrow(() -> new IOException(file + " is damaged")))
        : RecoveryState.getDefaultInstance();
  }

  /** Makes a change atomically and durably. */
  void update(Consumer<RecoveryState.Builder> change) throws IOException {
    changing.lock();
    try {
      RecoveryState before = read();
      RecoveryState.Builder draft = before.toBuilder();
      change.accept(draft);
      RecoveryState after = draft.build();
      if (after.equals(before)) {
        return;
      }
      if (after.getSerializedSize() == 0) {
        Files.delete(file);
        DurableFiles.syncDirectory(directory);
      } else {
        ClosedFolders.createNamed(directory);
        SealedFile.write(file, after.toByteArray());
        ClosedFolders.close(file);
      }
    } finally {
      changing.unlock();
    }
  }
}
