package io.metastore.store.memory;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckpointReaderTest {
  @TempDir private Path directory;

  /** Writes a checkpoint with the key 5 and another one after it, whatever their order. */
  private Path checkpoint(int secondKey) throws IOException {
    byte[] second = {6};
    ContentsEdit edit = new ContentsEdit(Contents.empty(), 1);
    edit.put(Keyspace.CURRENT, new byte[] {5}, new byte[0]);
    edit.put(Keyspace.CURRENT, second, new byte[0]);
    second[0] = (byte) secondKey;
    Path file = directory.resolve("checkpoint");
    CheckpointWriter.write(edit.done(), file);
    return file;
  }

  @Test
  void keysOutOfOrderAreRefused() throws IOException {
    for (int secondKey : new int[] {4, 5}) {
      Path file = checkpoint(secondKey);
      var refusal = assertThrows(StorageException.class, () -> CheckpointReader.read(file));
      assertTrue(refusal.toString().contains("are out of order"), refusal::toString);
    }
  }

  @Test
  void firstCommitLeavesTheLoadedContentsUnchanged() throws IOException {
    Contents loaded = CheckpointReader.read(checkpoint(6));
    byte[] key = {7};
    new ContentsEdit(loaded, loaded.edit() + 1).put(Keyspace.CURRENT, key, key);
    assertNull(loaded.tree(Keyspace.CURRENT).find(key));
  }
}
