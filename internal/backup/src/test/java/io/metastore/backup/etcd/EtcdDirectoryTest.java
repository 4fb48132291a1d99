package io.metastore.backup.etcd;

import static io.metastore.backup.etcd.WalWriter.field;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.backup.BackupException;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The database is at index 10 and revision 5. It is compacted at 3, has the lease 7 and an alarm of
 * member 1, and authentication is off.
 */
final class EtcdDirectoryTest {
  private static final long APPLIED = 10;
  private static final ByteString PUT =
      field(4, field(1, ByteString.copyFromUtf8("k".repeat(2000))));

  @TempDir private Path directory;
  private Path database;
  private WalWriter wal;

  @BeforeEach
  void writeDatabase() throws IOException {
    BackupHeader header =
        BackupHeader.newBuilder()
            .setCompactedRevision(3)
            .setPurgedRevision(3)
            .setAppliedIndex(APPLIED)
            .addAlarms(AlarmMember.newBuilder().setMemberID(1).setAlarm(AlarmType.NOSPACE))
            .build();
    database = Files.createDirectories(directory.resolve("member/snap")).resolve("db");
    try (EtcdFileBuilder file = new EtcdFileBuilder(header, directory)) {
      file.lease(BackupLease.newBuilder().setId(7).setTtlSeconds(60).build());
      KeyValue.Builder key = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("a"));
      file.version(BackupVersion.newBuilder().setKeyValue(key.setModRevision(5)).build());
      byte[] whole = file.open().readAllBytes();
      Files.write(database, Arrays.copyOf(whole, whole.length - EtcdFileStream.HASH_BYTES));
    }
    wal = new WalWriter(directory.resolve("member/wal"));
    wal.entry(APPLIED, PUT);
  }

  private void assertOpens(Path walDirectory) throws IOException {
    try (EtcdDirectory etcd = EtcdDirectory.open(directory, walDirectory)) {
      assertEquals(5, etcd.contents().header().getRevision());
    }
  }

  private void assertRefused(String reason) {
    BackupException refusal =
        assertThrows(BackupException.class, () -> EtcdDirectory.open(directory).close());
    assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal::toString);
  }

  @Test
  void aLogThatEndsBeforeTheDatabaseIsRefused() throws IOException {
    write("at:9 empty");
    assertRefused("is older than the database");
  }

  @ParameterizedTest
  @CsvSource({"/0/version,/0/members,false", "/1/key,/0/members,true", "/0/version,/1/key,true"})
  void keysOfTheV2ApiAreFoundInTheLogAndInSnapshots(String logged, String saved, boolean found)
      throws IOException {
    ByteString method = field(2, ByteString.copyFromUtf8("PUT"));
    wal.entry(APPLIED + 1, method.concat(field(3, ByteString.copyFromUtf8(logged))));
    wal.cut(APPLIED + 2);
    Files.writeString(database.resolveSibling("1-1.snap"), "{\"Path\":\"" + saved + "\"}");
    try (EtcdDirectory etcd = EtcdDirectory.open(directory)) {
      assertEquals(found, etcd.hasV2Keys());
    }
  }

  /** Adds records: a word each, some with a number. */
  private void write(String records) throws IOException {
    long index = APPLIED + 1;
    for (String item : records.split(" ", -1)) {
      List<String> parts = List.of(item.split(":"));
      long number = parts.size() > 1 ? Long.parseLong(parts.getLast()) : 0;
      switch (parts.getFirst()) {
        case "at" -> index = number;
        case "cut" -> wal.cut(index);
        case "commit" -> wal.add(WalFile.HARD_STATE, field(3, number));
        case "snapshot" -> wal.add(WalFile.SNAPSHOT, field(1, number));
        case "member" ->
            wal.add(WalFile.ENTRY, field(1, 1).concat(field(3, index++)).concat(field(4, PUT)));
        default -> wal.entry(index++, request(parts.getFirst(), number));
      }
    }
    wal.cut(index);
  }

  private static ByteString request(String kind, long number) {
    return switch (kind) {
      case "empty" -> ByteString.EMPTY;
      case "put" -> PUT;
      case "v2" -> field(2, ByteString.copyFromUtf8("PUT")).concat(PUT);
      case "compact" -> field(7, field(1, number));
      case "grant" -> field(8, field(2, number));
      case "revoke" -> field(9, field(1, number));
      case "raise" -> field(10, field(1, 1).concat(field(2, number)).concat(field(3, 1)));
      case "disarm" -> field(10, field(1, 2).concat(field(2, number)).concat(field(3, 1)));
      case "field" -> field(100, ByteString.EMPTY).concat(field((int) number, ByteString.EMPTY));
      default -> throw new IllegalArgumentException(kind);
    };
  }

  @ParameterizedTest
  @CsvSource({
    "commit:10 snapshot:10, true",
    "empty member v2 commit:13, true",
    "field:3 field:10 field:11 field:1012 field:1106 field:1301, true",
    "grant:7 revoke:8 grant:9 revoke:9, true",
    "compact:3 compact:6, true",
    "raise:1 disarm:2, true",
    "field:1000 field:1011, true",
    "put put at:11 empty, true",
    "empty cut empty cut empty, true",
    "put, false",
    "put commit:11, false",
    "empty put cut empty, false",
    "empty cut at:11 put, false",
    "field:5, false",
    "field:6, false",
    "field:1100, false",
    "field:1203, false",
    "field:1000, false",
    "field:4711, false",
    "grant:8, false",
    "revoke:7, false",
    "revoke:7 grant:7, false",
    "compact:4, false",
    "raise:2, false",
    "disarm:1, false",
    "at:12 empty, false",
    "commit:11, false",
    "empty snapshot:11, false"
  })
  void onlyALogThatAddsNothingIsAccepted(String records, boolean accepted) throws IOException {
    write(records);
    if (accepted) {
      assertOpens(directory.resolve("member/wal"));
    } else {
      assertRefused("etcdctl snapshot save");
    }
  }

  @Test
  void aTornLastWriteIsNoEntry() throws IOException {
    wal.entry(APPLIED + 1, PUT);
    Path file = wal.cut(0);
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, 3072));
    assertOpens(directory.resolve("member/wal"));
    Arrays.fill(bytes, 3072, 3584, (byte) 0);
    Files.write(file, bytes);
    assertOpens(directory.resolve("member/wal"));
  }

  @Test
  void damageDoesNotHideEntries() throws IOException {
    wal.entry(APPLIED + 1, PUT);
    Path file = wal.cut(0);
    byte[] bytes = Files.readAllBytes(file);
    bytes[1000] ^= 1;
    Files.write(file, bytes);
    assertRefused(file + " is damaged at byte");
    Files.write(file, new byte[0]);
    assertRefused(file + " is damaged at byte 0");
  }

  @Test
  void aMissingFileIsNoticed() throws IOException {
    wal.cut(APPLIED + 2);
    wal.entry(APPLIED + 1, PUT);
    Path middle = wal.cut(APPLIED + 2);
    Path last = wal.cut(0);
    Files.delete(middle);
    assertRefused(last + " is damaged at byte 0");
    Files.delete(database);
    assertRefused(database + " is missing");
  }

  @Test
  void aLogInAnotherDirectoryMustBeNamed() throws IOException {
    wal.cut(0);
    Path moved = Files.move(directory.resolve("member/wal"), directory.resolve("fast"));
    assertRefused("--etcd-wal-dir");
    assertOpens(moved);
  }

  @Test
  void theDatabaseAloneIsRefusedWithTheOptionThatAcceptsIt() {
    BackupException refusal =
        assertThrows(BackupException.class, () -> EtcdFile.open(database, true).close());
    assertTrue(
        String.valueOf(refusal.getMessage()).contains("--skip-hash-check"), refusal::toString);
  }
}
