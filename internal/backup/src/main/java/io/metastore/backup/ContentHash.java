package io.metastore.backup;

import com.google.protobuf.MessageLite;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.OriginRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * Sink that computes a hash of a backup's contents on their way to another sink. The hash depends
 * neither on the order of the stream nor on the members, so backups of one revision in different
 * formats have the same.
 */
public final class ContentHash implements BackupSink {
  private final BackupSink next;
  private long sum;

  /** Creates a hash that begins with the state in a header. */
  public ContentHash(BackupHeader header, BackupSink next) {
    this.next = next;
    add(
        header.toBuilder()
            .clearClusterId()
            .clearPurgedRevision()
            .clearAppliedIndex()
            .clearAppliedTerm()
            .clearKeys()
            .clearVersion()
            .clearRevisionMicros()
            .clearClock()
            .clearMembers()
            .clearRemovedMembers()
            .clearTimeMillis()
            .clearAppliedOrigins()
            .clearMirror()
            .clearDescent()
            .build());
  }

  @Override
  public void lease(BackupLease lease) throws IOException {
    add(lease);
    next.lease(lease);
  }

  @Override
  public void version(BackupVersion version) throws IOException {
    add(version);
    next.version(version);
  }

  /** Origins are in no hash, because a backup may lack them. */
  @Override
  public void origin(OriginRecord origin) throws IOException {
    next.origin(origin);
  }

  private void add(MessageLite record) {
    sum += of(record.toByteArray());
  }

  /** Returns 64 bits of hash: two checksums with different polynomials. */
  public static long of(byte[] bytes) {
    return of(ByteBuffer.wrap(bytes));
  }

  /** Returns the hash of the remaining bytes of a buffer, and leaves its position. */
  public static long of(ByteBuffer bytes) {
    return checksum(new CRC32C(), bytes) << Integer.SIZE | checksum(new CRC32(), bytes);
  }

  /** Returns a new digest for the contents of a file. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime must have SHA-256", e);
    }
  }

  private static long checksum(Checksum checksum, ByteBuffer bytes) {
    checksum.update(bytes.duplicate());
    return checksum.getValue();
  }

  /** Returns the hash of everything so far. */
  public long value() {
    return sum;
  }
}
