package io.metastore.backup.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.backup.BackupException;
import io.metastore.core.message.BackupLease;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockReaderTest {
  /** The checksum is right, and the size is more than any array can have. */
  @Test
  void aSmallBlockThatClaimsAHugeSizeIsDamaged() throws IOException {
    byte[] packed = {1, 0, 0, -1, -1};
    for (int size : new int[] {Integer.MAX_VALUE, Integer.MAX_VALUE - 1}) {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      byte kind = BlockKind.LEASES.code();
      file.write(Block.of(0, kind, size, List.of(ByteBuffer.wrap(packed))).encoded());
      file.write(packed);
      try (var reader = new BlockReader("huge", new ByteArrayInputStream(file.toByteArray()), 0)) {
        assertEquals(
            "huge is damaged at byte 0; use another backup",
            assertThrows(BackupException.class, reader::next).getMessage());
      }
    }
  }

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
