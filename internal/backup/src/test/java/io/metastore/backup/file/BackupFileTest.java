package io.metastore.backup.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupFileTest {
  @TempDir private Path temp;

  /** Backup in memory. */
  private record Backup(BackupHeader header, List<MessageLite> records) implements BackupSource {
    static Backup of(int leases, int versions, int valueBytes) {
      List<MessageLite> records = new ArrayList<>();
      Random random = new Random(1);
      for (int i = 1; i <= leases; i++) {
        records.add(BackupLease.newBuilder().setId(i).setTtlSeconds(60).build());
      }
      for (int i = 1; i <= versions; i++) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        records.add(
            BackupVersion.newBuilder()
                .setKeyValue(
                    KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key" + i))
                        .setModRevision(i + 1)
                        .setValue(ByteString.copyFrom(value)))
                .build());
      }
      return new Backup(BackupHeader.newBuilder().setRevision(versions + 1).build(), records);
    }

    @Override
    public void copyTo(BackupSink sink) throws IOException {
      for (MessageLite record : records) {
        if (record instanceof BackupLease lease) {
          sink.lease(lease);
        } else {
          sink.version((BackupVersion) record);
        }
      }
    }
  }

  private static Backup read(Path file) throws IOException {
    BackupFile backup = BackupFile.open(file);
    List<MessageLite> records = new ArrayList<>();
    backup.copyTo(
        new BackupSink() {
          @Override
          public void lease(BackupLease lease) {
            records.add(lease);
          }

          @Override
          public void version(BackupVersion version) {
            records.add(version);
          }
        });
    return new Backup(backup.header(), records);
  }

  private static byte[] written(BackupSource backup) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupFile.write(backup, out);
    return out.toByteArray();
  }

  private static void assertReadsTheSame(Backup backup, Path file) throws IOException {
    Files.write(file, written(backup));
    assertEquals(backup, read(file));
  }

  @Test
  void whatIsReadIsWhatWasWritten() throws Exception {
    Path file = temp.resolve("backup");
    assertReadsTheSame(Backup.of(0, 0, 0), file);
    assertReadsTheSame(Backup.of(3, 0, 0), file);
    assertReadsTheSame(Backup.of(0, 5, 10), file);
    // Many blocks of each kind, and blocks of one record that does not fit.
    assertReadsTheSame(Backup.of(50_000, 3000, 300), file);
    assertReadsTheSame(Backup.of(1, 3, 2 * BlockWriter.BLOCK_BYTES), file);
    // So many that memory would end if it grew with each change of the packing.
    assertReadsTheSame(Backup.of(0, 120, BlockWriter.BLOCK_BYTES), file);
  }

  /** A member writes its archive and its backups beside its other work, in a small heap. */
  @Test
  void aLargeRecordIsWrittenWithoutALargeBuffer() throws Exception {
    List<Integer> buffers = new ArrayList<>();
    BackupFile.write(
        Backup.of(0, 1, 8 * BlockWriter.BLOCK_BYTES),
        new FilterOutputStream(OutputStream.nullOutputStream()) {
          @Override
          public void write(byte[] bytes, int offset, int length) {
            buffers.add(bytes.length);
          }
        });
    assertTrue(Collections.max(buffers) <= BlockWriter.BLOCK_BYTES, buffers.toString());
  }

  private BackupException refusal(byte[] content) throws IOException {
    Path file = Files.write(temp.resolve("damaged"), content);
    BackupException refusal = assertThrows(BackupException.class, () -> read(file));
    String message = String.valueOf(refusal.getMessage());
    assertTrue(message.startsWith(file.toString()), message);
    assertEquals(1, message.lines().count(), message);
    return refusal;
  }

  @Test
  void aFileThatIsCutAnywhereIsRefused() throws Exception {
    byte[] whole = written(Backup.of(2, 3, 10));
    for (int length = 0; length < whole.length; length++) {
      refusal(Arrays.copyOf(whole, length));
    }
    refusal(Arrays.copyOf(whole, whole.length + 1));
  }

  @Test
  @Tag("long")
  void aFileWithAnyBitChangedIsRefused() throws Exception {
    byte[] whole = written(Backup.of(2, 3, 10));
    for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
      byte[] changed = whole.clone();
      changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      refusal(changed);
    }
  }

  @Test
  void theRefusalNamesTheDamagedBlock() throws Exception {
    byte[] whole = written(Backup.of(0, 3000, 300));
    // In the second block of versions; the first one begins after the header's block.
    byte[] changed = whole.clone();
    changed[400_000] ^= 1;
    String message = String.valueOf(refusal(changed).getMessage());
    int offset = Integer.parseInt(message.replaceFirst(".* at byte (\\d+);.*", "$1"));
    assertTrue(offset > 200_000 && offset < 400_000, message);
  }

  @Test
  void aFileOfALaterFormatIsNotCalledDamaged() throws Exception {
    byte[] later = written(Backup.of(0, 0, 0));
    later["MetaStore backup ".length()] = '4';
    assertTrue(String.valueOf(refusal(later).getMessage()).contains("does not read"));
    byte[] other = "SQLite format 3".getBytes(StandardCharsets.US_ASCII);
    assertTrue(String.valueOf(refusal(other).getMessage()).contains("not a backup"));
  }
}
