package io.metastore.backup.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.bolt.BoltFile;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AuthSwitch;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.Lease;
import io.metastore.core.message.Role;
import io.metastore.core.message.User;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import java.util.zip.ZipException;

/**
 * Backup in etcd's format: a file of {@code etcdctl snapshot save}, of etcd 3.4 or later or of
 * MetaStore, or the database of a stopped etcd.
 *
 * <p>Belongs to one thread at a time.
 */
public final class EtcdFile implements BackupSource, Closeable {
  private final BoltFile file;
  private final String path;
  private final BackupHeader header;

  private EtcdFile(BoltFile file, String path) throws IOException {
    this.file = file;
    this.path = path;
    this.header = readHeader();
  }

  /**
   * Opens a file and checks its hash, for which it is read once.
   *
   * @param hashRequired false to accept a file without a hash too: the database {@code
   *     member/snap/db} of a stopped etcd has none
   * @throws BackupException if the file is damaged, cut, or no snapshot of etcd
   */
  public static EtcdFile open(Path path, boolean hashRequired) throws IOException {
    return open(FileChannel.open(path), path.toString(), hashRequired);
  }

  /** Takes over an open file, and closes it also on a failure. Messages have its name. */
  public static EtcdFile open(FileChannel channel, String name, boolean hashRequired)
      throws IOException {
    try {
      return check(channel, name, hashRequired);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static EtcdFile check(FileChannel channel, String path, boolean hashRequired)
      throws IOException {
    FileHash hash = FileHash.read(channel);
    if (!hash.isPresent() && (hash.fileBytes() == 0 || !hash.isWholeSectors())) {
      throw new BackupException(
          path
              + " is truncated, or is not a snapshot: it ends without a hash at byte "
              + hash.fileBytes());
    }
    BoltFile database = BoltFile.open(channel, path, hash.fileBytes());
    if (!database.has(EtcdSchema.KEYS) && !hash.isPresent()) {
      throw new BackupException(
          path
              + " is not a snapshot, but a bbolt database that ends without etcd's keys at byte "
              + hash.fileBytes());
    }
    if (!hash.isPresent() && hashRequired) {
      throw new BackupException(
          path
              + " is truncated, or is a copy of etcd's member/snap/db: it ends without a hash"
              + " at byte "
              + hash.fileBytes()
              + ". `metastore snapshot restore` takes such a copy with --skip-hash-check."
              + " It is safer to restore etcd's"
              + " whole data directory");
    }
    EtcdFile file = new EtcdFile(database, path);
    if (!hash.isRight()) {
      // The hash says only that something is wrong. A look at everything may find the place.
      file.copyTo(BackupSink.NOWHERE);
      throw new BackupException(
          path + " is damaged: its contents do not match the hash at byte " + hash.fileBytes());
    }
    return file;
  }

  @Override
  public BackupHeader header() {
    return header;
  }

  private BackupHeader readHeader() throws IOException {
    Map<String, byte[]> meta = fields(EtcdSchema.META);
    Map<String, byte[]> auth = fields(EtcdSchema.AUTH);
    long finished = compaction(meta, EtcdSchema.FINISHED_COMPACTION);
    // A compaction may have been under way. It is valid, and its work remains to be done.
    long compacted = Math.max(finished, compaction(meta, EtcdSchema.SCHEDULED_COMPACTION));
    BackupHeader.Builder read =
        BackupHeader.newBuilder()
            .setRevision(Math.max(newestRevision(), Math.max(1, compacted)))
            .setCompactedRevision(compacted)
            .setPurgedRevision(finished)
            .setAppliedIndex(number(meta, EtcdSchema.INDEX))
            .setAppliedTerm(number(meta, EtcdSchema.TERM))
            .setAuth(
                AuthSwitch.newBuilder()
                    .setEnabled(Arrays.equals(auth.get(EtcdSchema.AUTH_ENABLED), new byte[] {1}))
                    .setRevision(Math.max(1, number(auth, EtcdSchema.AUTH_REVISION))));
    file.forEach(
        EtcdSchema.USERS, (key, value, at) -> read.addUsers(parse(User.parser(), value, at)));
    file.forEach(
        EtcdSchema.ROLES, (key, value, at) -> read.addRoles(parse(Role.parser(), value, at)));
    file.forEach(
        EtcdSchema.ALARMS,
        (key, value, at) -> read.addAlarms(parse(AlarmMember.parser(), key, at)));
    file.forEach(
        EtcdSchema.OWN_HEADER,
        (key, value, at) -> OwnBuckets.merge(parse(BackupHeader.parser(), value, at), read));
    return read.build();
  }

  private Map<String, byte[]> fields(String bucket) throws IOException {
    Map<String, byte[]> fields = new TreeMap<>();
    file.forEach(
        bucket, (key, value, at) -> fields.put(new String(key, StandardCharsets.UTF_8), value));
    return fields;
  }

  /** Returns the ids of all leases. */
  Set<Long> leaseIds() throws IOException {
    Set<Long> ids = new HashSet<>();
    file.forEach(
        EtcdSchema.LEASES, (key, value, at) -> ids.add(parse(Lease.parser(), value, at).getID()));
    return ids;
  }

  /** Returns the number of members in the cluster that wrote the file. */
  int members() throws IOException {
    return fields(EtcdSchema.MEMBERS).size();
  }

  private static long number(Map<String, byte[]> fields, String name) {
    byte[] value = fields.getOrDefault(name, new byte[0]);
    return value.length == Long.BYTES ? ByteBuffer.wrap(value).getLong() : 0;
  }

  private static long compaction(Map<String, byte[]> fields, String name) {
    byte[] value = fields.getOrDefault(name, new byte[0]);
    return EtcdSchema.isRevision(value)
        ? EtcdSchema.revision(value).main()
        : EtcdSchema.NEVER_COMPACTED;
  }

  /**
   * Returns true if etcdutl has raised the revision, and etcd has not run since. It writes an empty
   * entry there, and schedules a compaction that etcd finishes at its start.
   */
  boolean isBumped() throws IOException {
    long mark = header.getCompactedRevision();
    byte[] bump = EtcdSchema.revision(new EtcdRevision(mark, 0), false);
    return header.getPurgedRevision() < mark
        && Arrays.equals(bump, file.lastKey(EtcdSchema.KEYS).orElse(null))
        && file.lastValue(EtcdSchema.KEYS).orElseThrow().length == 0;
  }

  private long newestRevision() throws IOException {
    Optional<byte[]> last = file.lastKey(EtcdSchema.KEYS);
    return last.filter(EtcdSchema::isRevision)
        .map(EtcdSchema::revision)
        .map(EtcdRevision::main)
        .orElse(0L);
  }

  private <T> T parse(Parser<T> parser, byte[] encoded, long offset) throws BackupException {
    try {
      return parser.parseFrom(encoded);
    } catch (InvalidProtocolBufferException e) {
      throw damaged(offset, "an entry is not readable (" + e.getMessage() + ")");
    }
  }

  private BackupException damaged(long offset, String what) {
    return new BackupException(path + " is damaged at byte " + offset + ": " + what);
  }

  @Override
  public void copyTo(BackupSink sink) throws IOException {
    file.forEach(
        EtcdSchema.LEASES,
        (key, value, at) -> {
          Lease lease = parse(Lease.parser(), value, at);
          sink.lease(
              BackupLease.newBuilder()
                  .setId(lease.getID())
                  .setTtlSeconds(lease.getTTL())
                  .setRemainingSeconds(lease.getRemainingTTL())
                  .build());
        });
    file.forEach(
        EtcdSchema.KEYS,
        (key, value, at) -> {
          // etcdutl writes an empty entry at the revision to which it raises a restored store.
          if (value.length > 0) {
            sink.version(version(key, value, at));
          }
        });
    if (header.getRevisionMicros() != 0) {
      file.forEach(
          EtcdSchema.OWN_ORIGINS,
          (key, value, at) -> {
            try {
              OwnBuckets.copyOrigins(value, sink);
            } catch (InvalidProtocolBufferException | ZipException | EOFException e) {
              throw damaged(at, "the origins are not readable (" + e.getMessage() + ")");
            }
          });
    }
  }

  private BackupVersion version(byte[] key, byte[] value, long offset) throws BackupException {
    if (!EtcdSchema.isRevision(key)) {
      throw damaged(offset, "a version of a key has no revision");
    }
    EtcdRevision revision = EtcdSchema.revision(key);
    boolean deleted = EtcdSchema.isDeleted(key);
    KeyValue stored = parse(KeyValue.parser(), value, offset);
    if (!deleted && stored.getModRevision() != revision.main()) {
      throw damaged(
          offset,
          "revision " + revision.main() + " has a key of revision " + stored.getModRevision());
    }
    return BackupVersion.newBuilder()
        .setSubRevision(revision.sub())
        .setDeleted(deleted)
        .setKeyValue(
            deleted
                ? KeyValue.newBuilder()
                    .setKey(stored.getKey())
                    .setModRevision(revision.main())
                    .build()
                : stored)
        .build();
  }

  /**
   * Returns the hash of all entries, the same as {@code etcdctl snapshot status}. Reads the whole
   * file.
   */
  public int hash() throws IOException {
    CRC32C crc = new CRC32C();
    for (String bucket : file.buckets()) {
      crc.update(EtcdSchema.text(bucket));
      file.forEach(
          bucket,
          (key, value, at) -> {
            crc.update(key);
            crc.update(value);
          });
    }
    return (int) crc.getValue();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
