package io.metastore.backup.etcd;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Names of the buckets and fields in etcd's file, and the encodings of their keys. */
final class EtcdSchema {
  static final String KEYS = "key";
  static final String LEASES = "lease";
  static final String ALARMS = "alarm";
  static final String META = "meta";
  static final String AUTH = "auth";
  static final String USERS = "authUsers";
  static final String ROLES = "authRoles";
  static final String MEMBERS = "members";
  static final String REMOVED_MEMBERS = "members_removed";

  /**
   * Bucket with the version of the cluster, and a downgrade under way. It stays empty: the members
   * of a restored cluster agree on a version when they start.
   */
  static final String CLUSTER = "cluster";

  // See OwnBuckets.
  static final String OWN_HEADER = "metastore";
  static final String OWN_ORIGINS = "metastore_origins";

  static final List<String> BUCKETS =
      List.of(
          KEYS,
          LEASES,
          ALARMS,
          META,
          AUTH,
          USERS,
          ROLES,
          MEMBERS,
          REMOVED_MEMBERS,
          CLUSTER,
          OWN_HEADER,
          OWN_ORIGINS);

  static final String INDEX = "consistent_index";
  static final String TERM = "term";
  static final String CONFIGURATION = "confState";
  static final String STORAGE_VERSION = "storageVersion";
  static final String SCHEDULED_COMPACTION = "scheduledCompactRev";
  static final String FINISHED_COMPACTION = "finishedCompactRev";
  static final String AUTH_ENABLED = "authEnabled";
  static final String AUTH_REVISION = "authRevision";

  /** Compaction mark of a store that was never compacted, in etcd and in backups. */
  static final long NEVER_COMPACTED = -1;

  private static final byte SEPARATOR = '_';
  private static final byte TOMBSTONE = 't';

  /** Length of a revision: two numbers of eight bytes with a separator between them. */
  private static final int REVISION_BYTES = 2 * Long.BYTES + 1;

  private EtcdSchema() {}

  static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static byte[] number(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /** Returns the key of a version. That of a delete has a mark at its end. */
  static byte[] revision(EtcdRevision revision, boolean deleted) {
    ByteBuffer key = ByteBuffer.allocate(REVISION_BYTES + (deleted ? 1 : 0));
    key.putLong(revision.main()).put(SEPARATOR).putLong(revision.sub());
    if (deleted) {
      key.put(TOMBSTONE);
    }
    return key.array();
  }

  /** Returns true if a key, or the value of a compaction, has the form of a revision. */
  static boolean isRevision(byte[] key) {
    ByteBuffer in = ByteBuffer.wrap(key);
    return (key.length == REVISION_BYTES || isDeleted(key))
        && key[Long.BYTES] == SEPARATOR
        && in.getLong(0) >= 0
        && in.getLong(Long.BYTES + 1) >= 0
        && in.getLong(Long.BYTES + 1) <= Integer.MAX_VALUE;
  }

  /** Returns the revision of a key for which {@link #isRevision} is true. */
  static EtcdRevision revision(byte[] key) {
    ByteBuffer in = ByteBuffer.wrap(key);
    return new EtcdRevision(in.getLong(0), (int) in.getLong(Long.BYTES + 1));
  }

  static boolean isDeleted(byte[] key) {
    return key.length == REVISION_BYTES + 1 && key[REVISION_BYTES] == TOMBSTONE;
  }
}
