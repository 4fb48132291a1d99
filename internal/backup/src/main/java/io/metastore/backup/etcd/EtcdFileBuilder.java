package io.metastore.backup.etcd;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.backup.BackupSink;
import io.metastore.backup.DiskRoom;
import io.metastore.backup.bolt.BoltFileBuilder;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.Lease;
import io.metastore.core.message.Member;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.message.RevisionGap;
import io.metastore.core.message.Role;
import io.metastore.core.message.User;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writer of a backup in etcd's format. etcd orders versions by revision and MetaStore by key, so
 * all of them are sorted first. If they do not fit in memory, this needs temporary files as large
 * as the backup. If the versions can be read again, only their keys and sizes need that room.
 *
 * <p>Belongs to one thread at a time. Closing it removes the temporary files.
 */
public final class EtcdFileBuilder implements BackupSink, Closeable {
  /**
   * Version of etcd's schema in the file. It is the first one that the file states. Later ones have
   * not changed anything, but an etcd refuses files with a version that is newer than itself.
   */
  public static final String STORAGE_VERSION = "3.6.0";

  private static final byte[] NOTHING = {};

  /** Size up to which sorting a version is faster than reading it again. */
  private static final int SMALL_BYTES_MAX = 16 << 10;

  /** Part of the disk's free room that small versions may take. */
  private static final int PART_OF_ROOM = 4;

  /** Estimate of the room that a version needs without its value. */
  private static final int REFERENCE_BYTES = 100;

  /** Store from which the versions of a backup can be read again, in any order. */
  @FunctionalInterface
  public interface Versions {
    /** Returns a version of the backup that is no delete. */
    KeyValue read(byte[] key, long revision, int subRevision);
  }

  private final BoltFileBuilder file;
  private final OwnBuckets own;
  private final @Nullable Versions versions;
  // Room that is left for small versions.
  private long spareBytes;

  /**
   * Starts a file, in a command that has the JVM to itself.
   *
   * @param temporary folder for temporary files, which exists
   */
  public EtcdFileBuilder(BackupHeader header, Path temporary) throws IOException {
    this(header, temporary, MemoryBudget.ofHeap().bytes(MemoryShare.SNAPSHOT_SORT), null);
  }

  /**
   * Starts a file that needs no copy of the values.
   *
   * @param memoryMax limit for the entries in memory
   * @param versions used until the file is read to its end; null to copy all values
   */
  public EtcdFileBuilder(
      BackupHeader header, Path temporary, long memoryMax, @Nullable Versions versions)
      throws IOException {
    this.versions = versions;
    spareBytes =
        new DiskRoom(temporary).freeBytes() / PART_OF_ROOM - header.getKeys() * REFERENCE_BYTES;
    file = new BoltFileBuilder(EtcdSchema.BUCKETS, temporary, memoryMax);
    own = new OwnBuckets(file, header);
    putMeta(header);
    putAuth(header);
    for (AlarmMember alarm : header.getAlarmsList()) {
      byte[] key = alarm.toByteArray();
      // An alarm of no type and no member can be raised, but etcd has no key for it.
      if (key.length > 0) {
        file.put(EtcdSchema.ALARMS, key, NOTHING);
      }
    }
    for (Member member : header.getMembersList()) {
      file.put(EtcdSchema.MEMBERS, EtcdMembers.key(member.getID()), EtcdMembers.member(member));
    }
    for (long id : header.getRemovedMembersList()) {
      file.put(EtcdSchema.REMOVED_MEMBERS, EtcdMembers.key(id), EtcdSchema.text("removed"));
    }
  }

  private void putMeta(BackupHeader header) throws IOException {
    putMeta(EtcdSchema.INDEX, EtcdSchema.number(header.getAppliedIndex()));
    putMeta(EtcdSchema.TERM, EtcdSchema.number(header.getAppliedTerm()));
    putMeta(EtcdSchema.CONFIGURATION, EtcdMembers.configuration(header.getMembersList()));
    putMeta(EtcdSchema.STORAGE_VERSION, EtcdSchema.text(STORAGE_VERSION));
    // etcd knows no gaps, so its history begins after the last one.
    long mark =
        header.getDescent().getGapsList().stream()
            .mapToLong(RevisionGap::getTo)
            .reduce(header.getCompactedRevision(), Math::max);
    if (mark == header.getRevision() && mark == header.getDescent().getFirstRevision()) {
      // No key may have the revision of a restore, and etcdutl adds its bump to that of the last
      // entry. Its own empty entries have sub-revision 0.
      byte[] place = EtcdSchema.revision(new EtcdRevision(mark, Integer.MAX_VALUE), false);
      file.put(EtcdSchema.KEYS, place, NOTHING);
    }
    putCompaction(EtcdSchema.SCHEDULED_COMPACTION, mark);
    putCompaction(EtcdSchema.FINISHED_COMPACTION, header.getPurgedRevision());
  }

  private void putMeta(String field, byte[] value) throws IOException {
    file.put(EtcdSchema.META, EtcdSchema.text(field), value);
  }

  private void putCompaction(String field, long mark) throws IOException {
    if (mark != EtcdSchema.NEVER_COMPACTED) {
      putMeta(field, EtcdSchema.revision(new EtcdRevision(mark, 0), false));
    }
  }

  private void putAuth(BackupHeader header) throws IOException {
    file.put(
        EtcdSchema.AUTH,
        EtcdSchema.text(EtcdSchema.AUTH_ENABLED),
        new byte[] {(byte) (header.getAuth().getEnabled() ? 1 : 0)});
    file.put(
        EtcdSchema.AUTH,
        EtcdSchema.text(EtcdSchema.AUTH_REVISION),
        EtcdSchema.number(header.getAuth().getRevision()));
    for (User user : header.getUsersList()) {
      file.put(EtcdSchema.USERS, user.getName().toByteArray(), user.toByteArray());
    }
    for (Role role : header.getRolesList()) {
      // Here etcd would keep the operations unseen, whatever it does to the role.
      Role plain = role.toBuilder().clearMetastoreOperations().build();
      file.put(EtcdSchema.ROLES, role.getName().toByteArray(), plain.toByteArray());
    }
  }

  @Override
  public void lease(BackupLease lease) throws IOException {
    file.put(
        EtcdSchema.LEASES,
        EtcdSchema.number(lease.getId()),
        Lease.newBuilder()
            .setID(lease.getId())
            .setTTL(lease.getTtlSeconds())
            .setRemainingTTL(lease.getRemainingSeconds())
            .build()
            .toByteArray());
  }

  @Override
  public void version(BackupVersion version) throws IOException {
    KeyValue key = version.getKeyValue();
    EtcdRevision revision = new EtcdRevision(key.getModRevision(), version.getSubRevision());
    // Of a deleted key, etcd stores the name only.
    KeyValue stored =
        version.getDeleted() ? KeyValue.newBuilder().setKey(key.getKey()).build() : key;
    byte[] place = EtcdSchema.revision(revision, version.getDeleted());
    int size = stored.getSerializedSize();
    if (versions == null || version.getDeleted() || size <= Math.min(SMALL_BYTES_MAX, spareBytes)) {
      spareBytes -= size;
      file.put(EtcdSchema.KEYS, place, stored.toByteArray());
    } else {
      file.putReference(EtcdSchema.KEYS, place, size, key.getKey().toByteArray());
    }
  }

  @Override
  public void origin(OriginRecord origin) throws IOException {
    own.add(origin);
  }

  private byte[] readAgain(byte[] place, byte[] key) {
    EtcdRevision revision = EtcdSchema.revision(place);
    return Objects.requireNonNull(versions)
        .read(key, revision.main(), revision.sub())
        .toByteArray();
  }

  /**
   * Returns the complete file with its hash. Nothing may be added afterwards. This object must stay
   * open while the file is read.
   */
  public EtcdFileStream open() throws IOException {
    own.flush();
    return new EtcdFileStream(file.open(this::readAgain));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
