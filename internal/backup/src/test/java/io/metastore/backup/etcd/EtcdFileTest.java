package io.metastore.backup.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.bolt.BoltFile;
import io.metastore.backup.bolt.BoltFileBuilder;
import io.metastore.backup.bolt.BoltFilePages;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.AuthSwitch;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.Descent;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.Member;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.message.Permission;
import io.metastore.core.message.QuotaCounters;
import io.metastore.core.message.QuotaRecord;
import io.metastore.core.message.QuotaRecords;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.Role;
import io.metastore.core.message.User;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EtcdFileTest {
  private static final int PAGE_BYTES = 4096;

  private static final QuotaSetRequest LIMITS =
      QuotaSetRequest.newBuilder().setPrefix(ByteString.copyFromUtf8("key")).setKeysMax(99).build();

  private static final BackupHeader HEADER =
      BackupHeader.newBuilder()
          .setRevision(200)
          .setCompactedRevision(30)
          .setPurgedRevision(20)
          .setAppliedIndex(1234)
          .setAppliedTerm(5)
          .setRevisionMicros(200)
          .setQuotas(
              QuotaRecords.newBuilder()
                  .addQuotas(
                      QuotaRecord.newBuilder()
                          .setLimits(LIMITS)
                          .setUse(QuotaCounters.newBuilder().setKeys(30))
                          .setCounted(true)
                          .setMark(30)))
          .setAuth(AuthSwitch.newBuilder().setEnabled(true).setRevision(9))
          .addUsers(
              User.newBuilder()
                  .setName(ByteString.copyFromUtf8("root"))
                  .setPassword(ByteString.copyFromUtf8("a hash"))
                  .addRoles("root"))
          .addRoles(
              Role.newBuilder()
                  .setName(ByteString.copyFromUtf8("reader"))
                  .addMetastoreOperations("snapshot")
                  .addKeyPermission(Permission.newBuilder().setKey(ByteString.copyFromUtf8("a"))))
          .addAlarms(AlarmMember.newBuilder().setMemberID(-7).setAlarm(AlarmType.NOSPACE))
          .build();

  @TempDir Path folder;
  private Path path;

  @BeforeEach
  void nameFile() {
    path = folder.resolve("snapshot.db");
  }

  @Test
  void theDatabaseOfAnotherProgramIsNoSnapshot() throws IOException {
    try (BoltFileBuilder builder = new BoltFileBuilder(List.of("logs"), folder, 100_000);
        OutputStream out = Files.newOutputStream(path)) {
      BoltFilePages pages = builder.open((key, reference) -> reference);
      for (byte[] page = pages.next(); page != null; page = pages.next()) {
        out.write(page);
      }
    }
    String refusal =
        assertThrows(BackupException.class, () -> EtcdFile.open(path, true)).toString();
    assertTrue(refusal.contains("not a snapshot") && !refusal.contains("--skip"), refusal);
  }

  /** Everything that a source passes on. */
  private static final class Collector implements BackupSink {
    private final List<BackupLease> leases = new ArrayList<>();
    private final List<BackupVersion> versions = new ArrayList<>();
    private final List<OriginRecord> origins = new ArrayList<>();

    @Override
    public void origin(OriginRecord origin) {
      origins.add(origin);
    }

    @Override
    public void lease(BackupLease lease) {
      leases.add(lease);
    }

    @Override
    public void version(BackupVersion version) {
      versions.add(version);
    }
  }

  private static List<BackupLease> leases() {
    return List.of(
        BackupLease.newBuilder().setId(7).setTtlSeconds(60).build(),
        // Ids are unsigned in the order of the file.
        BackupLease.newBuilder().setId(-7).setTtlSeconds(60).setRemainingSeconds(12).build());
  }

  private static List<BackupVersion> versions() {
    List<BackupVersion> versions = new ArrayList<>();
    for (int revision = 2; revision <= 200; revision++) {
      for (int sub = 0; sub < 1 + revision % 3; sub++) {
        KeyValue.Builder key =
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("key " + (revision % 10) + "/" + sub))
                .setModRevision(revision);
        boolean deleted = revision % 7 == 0;
        if (!deleted) {
          key.setCreateRevision(2)
              .setVersion(revision)
              .setValue(ByteString.copyFromUtf8("v".repeat(revision == 50 ? 10_000 : revision)));
        }
        versions.add(
            BackupVersion.newBuilder()
                .setKeyValue(key)
                .setSubRevision(sub)
                .setDeleted(deleted)
                .build());
      }
    }
    return versions;
  }

  /** More than fit into one entry. */
  private static List<OriginRecord> origins() {
    return LongStream.rangeClosed(1, 1500)
        .mapToObj(
            n -> OriginRecord.newBuilder().setRevision(n).setTimeMicros(n).setUser("u").build())
        .toList();
  }

  private void write(BackupHeader header) throws IOException {
    List<BackupVersion> shuffled = new ArrayList<>(versions());
    Collections.shuffle(shuffled, new Random(Seed.of("EtcdFileTest")));
    try (EtcdFileBuilder builder = new EtcdFileBuilder(header, folder, 10_000, null)) {
      for (BackupLease lease : leases()) {
        builder.lease(lease);
      }
      for (BackupVersion version : shuffled) {
        builder.version(version);
      }
      for (OriginRecord origin : origins()) {
        builder.origin(origin);
      }
      try (EtcdFileStream stream = builder.open()) {
        long size = stream.fileBytes() + EtcdFileStream.HASH_BYTES;
        assertEquals(size, Files.copy(stream, path));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"'', 20, true", "'', 500, false", "a key, 20, false"})
  void aBumpIsAnEmptyEntryWithAnUnfinishedCompaction(String value, long finished, boolean bumped)
      throws IOException {
    byte[] place = EtcdSchema.revision(new EtcdRevision(500, 0), false);
    try (BoltFileBuilder builder = new BoltFileBuilder(EtcdSchema.BUCKETS, folder, 100_000);
        OutputStream out = Files.newOutputStream(path)) {
      builder.put(EtcdSchema.KEYS, place, EtcdSchema.text(value));
      builder.put(EtcdSchema.META, EtcdSchema.text(EtcdSchema.SCHEDULED_COMPACTION), place);
      builder.put(
          EtcdSchema.META,
          EtcdSchema.text(EtcdSchema.FINISHED_COMPACTION),
          EtcdSchema.revision(new EtcdRevision(finished, 0), false));
      BoltFilePages pages = builder.open((_, reference) -> reference);
      for (byte[] page = pages.next(); page != null; page = pages.next()) {
        out.write(page);
      }
    }
    try (EtcdFile file = EtcdFile.open(path, false)) {
      assertEquals(bumped, file.isBumped());
    }
  }

  @Test
  void theLastEntryHasTheRevisionOfAJumpAndIsNoBump() throws IOException {
    Descent.Builder jumped = Descent.newBuilder().setFirstRevision(9000);
    jumped.addGapsBuilder().setFrom(200).setTo(9000);
    write(HEADER.toBuilder().setRevision(9000).setDescent(jumped).build());
    try (BoltFile file = BoltFile.open(FileChannel.open(path), "", Files.size(path))) {
      assertEquals(9000, EtcdSchema.revision(file.lastKey(EtcdSchema.KEYS).orElseThrow()).main());
    }
    try (EtcdFile file = EtcdFile.open(path, true)) {
      assertFalse(file.isBumped());
      Collector read = new Collector();
      file.copyTo(read);
      assertEquals(versions(), read.versions);
    }
  }

  @Test
  void everythingExceptMembersIsReadAgain() throws IOException {
    write(
        HEADER.toBuilder()
            .setClusterId(1)
            .addMembers(Member.newBuilder().setID(-2).setName("a \"b\"").addPeerURLs("http://a:1"))
            .addMembers(Member.newBuilder().setID(3).setIsLearner(true))
            .addRemovedMembers(4)
            .build());
    try (EtcdFile file = EtcdFile.open(path, true)) {
      assertEquals(HEADER, file.header());
      Collector found = new Collector();
      file.copyTo(found);
      assertEquals(leases(), found.leases);
      assertEquals(versions(), found.versions);
      assertEquals(origins(), found.origins);
    }
  }

  @Test
  void whatEtcdHasOutdatedIsNotTakenOver() {
    BackupHeader.Builder plain = HEADER.toBuilder().clearQuotas().clearRevisionMicros();
    plain.getRolesBuilder(0).clearMetastoreOperations();
    BackupHeader own =
        HEADER.toBuilder().setRoles(0, HEADER.getRoles(0).toBuilder().clearKeyPermission()).build();
    var uncounted = QuotaRecords.newBuilder().addQuotas(QuotaRecord.newBuilder().setLimits(LIMITS));

    BackupHeader.Builder written = plain.clone().setRevision(201);
    OwnBuckets.merge(own, written);
    assertEquals(
        HEADER.toBuilder().setRevision(201).clearRevisionMicros().setQuotas(uncounted).build(),
        written.build());

    BackupHeader.Builder compacted = plain.clone().setCompactedRevision(31);
    OwnBuckets.merge(own, compacted);
    assertEquals(
        HEADER.toBuilder().setCompactedRevision(31).setQuotas(uncounted).build(),
        compacted.build());

    BackupHeader.Builder otherRoles =
        plain.clone().setAuth(AuthSwitch.newBuilder().setRevision(10));
    OwnBuckets.merge(own, otherRoles);
    assertEquals(plain.getRolesList(), otherRoles.getRolesList());
  }

  @Test
  void cutFileIsRefused() throws IOException {
    write(HEADER);
    byte[] whole = Files.readAllBytes(path);
    for (int length = 0; length < whole.length; length += PAGE_BYTES / 2) {
      Files.write(path, Arrays.copyOf(whole, length));
      String refusal = refusal(true);
      assertTrue(refusal.contains("truncated"), refusal);
      if (length < whole.length - EtcdFileStream.HASH_BYTES) {
        String withoutHash = refusal(false);
        assertTrue(withoutHash.contains("byte " + length) || length == 0, withoutHash);
      }
    }
  }

  private String refusal(boolean hashRequired) {
    return String.valueOf(
        assertThrows(
                BackupException.class,
                () -> {
                  try (EtcdFile file = EtcdFile.open(path, hashRequired)) {
                    file.copyTo(new Collector());
                  }
                })
            .getMessage());
  }

  @Test
  void everyChangedByteIsNoticed() throws IOException {
    write(HEADER);
    byte[] whole = Files.readAllBytes(path);
    SplittableRandom random = new SplittableRandom(Seed.of("EtcdFileTest"));
    int located = 0;
    int tries = 100;
    for (int i = 0; i < tries; i++) {
      int at = random.nextInt(whole.length);
      byte[] damaged = whole.clone();
      damaged[at] ^= (byte) (1 << random.nextInt(8));
      Files.write(path, damaged);
      String refusal = refusal(true);
      assertTrue(refusal.startsWith(path + " is ") && refusal.contains("byte "), refusal);
      located += refusal.contains("do not match the hash") ? 0 : 1;
    }
    assertTrue(located > 0, "only " + located + " places were found");
  }

  /** Without a hash, damage may remain unnoticed, but it must not cause any other failure. */
  @Test
  void damageWithoutHashIsRefusedOrHarmless() throws IOException {
    write(HEADER);
    byte[] whole = Files.readAllBytes(path);
    SplittableRandom random = new SplittableRandom(Seed.of("EtcdFileTest"));
    for (int i = 0; i < 300; i++) {
      ByteBuffer damaged = ByteBuffer.allocate(whole.length - EtcdFileStream.HASH_BYTES);
      damaged.put(whole, 0, damaged.capacity());
      // Headers are in front of a page.
      int page = random.nextInt(damaged.capacity() / PAGE_BYTES) * PAGE_BYTES;
      damaged.putInt(page + random.nextInt(100), random.nextInt());
      Files.write(path, damaged.array());
      try (EtcdFile file = EtcdFile.open(path, false)) {
        file.copyTo(new Collector());
      } catch (BackupException e) {
        assertTrue(String.valueOf(e.getMessage()).contains("byte "), e::getMessage);
      }
    }
  }

  @Test
  void otherFilesAreRefused() throws IOException {
    Files.write(path, new byte[PAGE_BYTES * 4]);
    assertTrue(refusal(false).contains("does not have the header of an etcd snapshot"));
    Files.writeString(path, "some text");
    assertTrue(refusal(true).contains("not a snapshot"));
  }
}
