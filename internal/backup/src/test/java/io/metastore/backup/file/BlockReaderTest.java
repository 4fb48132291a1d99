package io.metastore.backup.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.backup.BackupException;
import io.metastore.core.message.BackupLease;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockReaderTest {
  /** A block can have several MiB. A read that fails shows what the reader held meanwhile. */
  @Test
  void aBlockIsFreedBeforeTheNextOneIsRead() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (BlockWriter writer = new BlockWriter(file)) {
      writer.lease(BackupLease.getDefaultInstance());
      writer.finish();
    }
    byte[] cut = Arrays.copyOf(file.toByteArray(), file.size() - 1);

    try (BlockReader reader = new BlockReader("cut", new ByteArrayInputStream(cut), 0)) {
      assertEquals(BlockKind.LEASES, reader.next());
      assertThrows(BackupException.class, reader::next);

      List<BackupLease> held = new ArrayList<>();
      reader.forEach(BackupLease.parser(), held::add);
      assertEquals(0, held.size());
    }
  }
}
