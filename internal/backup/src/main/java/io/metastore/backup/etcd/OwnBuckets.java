package io.metastore.backup.etcd;

import com.google.protobuf.ByteString;
import io.metastore.backup.BackupSink;
import io.metastore.backup.bolt.BoltFileBuilder;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.message.Role;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * State that etcd has no place for: quotas, the operations of roles, and the origins of revisions.
 * It is in two buckets of our own, which etcd keeps and never reads.
 *
 * <p>So an etcd may have run on the file since it was written. The state therefore has the
 * revisions that it belongs to, and a reader takes only what is still true.
 *
 * <p>An object writes the buckets of one file, and belongs to one thread at a time.
 */
final class OwnBuckets {
  private static final Logger LOG = LoggerFactory.getLogger(OwnBuckets.class);

  private static final int PAGE_ORIGINS = 1024;

  private final BoltFileBuilder file;
  private final List<OriginRecord> page = new ArrayList<>();

  /** Writes the parts of a header that etcd's buckets lack. */
  OwnBuckets(BoltFileBuilder file, BackupHeader header) throws IOException {
    this.file = file;
    BackupHeader.Builder own =
        BackupHeader.newBuilder()
            .setRevision(header.getRevision())
            .setCompactedRevision(header.getCompactedRevision())
            .setAuth(header.getAuth())
            .setRevisionMicros(header.getRevisionMicros());
    if (header.hasClock()) {
      own.setClock(header.getClock());
    }
    if (header.hasQuotas()) {
      own.setQuotas(header.getQuotas());
    }
    header.getRolesList().stream()
        .filter(role -> role.getMetastoreOperationsCount() > 0)
        .forEach(role -> own.addRoles(role.toBuilder().clearKeyPermission()));
    file.put(EtcdSchema.OWN_HEADER, EtcdSchema.text("header"), own.build().toByteArray());
  }

  void add(OriginRecord origin) throws IOException {
    page.add(origin);
    if (page.size() == PAGE_ORIGINS) {
      flush();
    }
  }

  /** Writes the origins that were added, as one compressed entry. */
  void flush() throws IOException {
    if (page.isEmpty()) {
      return;
    }
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(entry)) {
      for (OriginRecord origin : page) {
        origin.writeDelimitedTo(out);
      }
    }
    byte[] key = EtcdSchema.number(page.getFirst().getRevision());
    file.put(EtcdSchema.OWN_ORIGINS, key, entry.toByteArray());
    page.clear();
  }

  /** Passes the origins in an entry to a sink. */
  static void copyOrigins(byte[] entry, BackupSink sink) throws IOException {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(entry))) {
      for (OriginRecord origin; (origin = OriginRecord.parseDelimitedFrom(in)) != null; ) {
        sink.origin(origin);
      }
    }
  }

  /** Adds our state to the header that was read from etcd's buckets. */
  static void merge(BackupHeader own, BackupHeader.Builder read) {
    boolean sameRevision = own.getRevision() == read.getRevision();
    if (sameRevision) {
      read.setRevisionMicros(own.getRevisionMicros());
      if (own.hasClock()) {
        read.setClock(own.getClock());
      }
    }
    if (own.hasQuotas()) {
      read.setQuotas(own.getQuotas());
      if (!sameRevision || own.getCompactedRevision() != read.getCompactedRevision()) {
        read.getQuotasBuilder()
            .getQuotasBuilderList()
            .forEach(quota -> quota.clearUse().clearCounted().clearMark());
      }
    }
    if (Math.max(1, own.getAuth().getRevision()) == read.getAuth().getRevision()) {
      Map<ByteString, Role> allowed =
          own.getRolesList().stream().collect(Collectors.toMap(Role::getName, r -> r, (a, _) -> a));
      for (Role.Builder role : read.getRolesBuilderList()) {
        role.mergeFrom(allowed.getOrDefault(role.getName(), Role.getDefaultInstance()));
      }
    } else if (own.getRolesCount() > 0) {
      // A role may have been deleted, and its name given to others.
      LOG.warn(
          "etcd has changed the users or roles of this snapshot, so its roles have no operations"
              + " any more; give them back with `metastore role allow`");
    }
  }
}
