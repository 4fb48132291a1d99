package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.api.storage.StorageException;
import io.metastore.core.message.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Version of a key. CURRENT holds the newest one; when it is overwritten, it moves unchanged to
 * VERSIONS.
 *
 * <p>The encoded form is a flag byte, the numbers as varints, the lease if there is one, and the
 * value up to the end. In a young store a value has 6 bytes in front of it. A tombstone is a flag
 * byte alone.
 *
 * <p>Immutable; it shares the array from which it was decoded.
 */
public final class KeyRecord {
  /** Largest size of what precedes the value: flags, three varint64, a varint32, the lease. */
  static final int METADATA_BYTES_MAX = 1 + 3 * 10 + 5 + Long.BYTES;

  private static final int LEASED = 1;
  private static final byte TOMBSTONE_FLAGS = (byte) 0x80;

  private final byte[] encoded;
  private final int valueOffset;
  private final long createRevision;
  private final Revision modRevision;
  private final long version;
  private final long lease;

  private KeyRecord(
      byte[] encoded,
      int valueOffset,
      long createRevision,
      Revision modRevision,
      long version,
      long lease) {
    this.encoded = encoded;
    this.valueOffset = valueOffset;
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.version = version;
    this.lease = lease;
  }

  static KeyRecord of(
      long createRevision, Revision modRevision, long version, long lease, ByteString value) {
    int headerBytes =
        1
            + CodedOutputStream.computeUInt64SizeNoTag(createRevision)
            + CodedOutputStream.computeUInt64SizeNoTag(modRevision.main() - createRevision)
            + CodedOutputStream.computeUInt32SizeNoTag(modRevision.sub())
            + CodedOutputStream.computeUInt64SizeNoTag(version)
            + (lease == 0 ? 0 : Long.BYTES);
    byte[] encoded = new byte[headerBytes + value.size()];
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(encoded, 0, headerBytes);
      out.write((byte) (lease == 0 ? 0 : LEASED));
      out.writeUInt64NoTag(createRevision);
      out.writeUInt64NoTag(modRevision.main() - createRevision);
      out.writeUInt32NoTag(modRevision.sub());
      out.writeUInt64NoTag(version);
      if (lease != 0) {
        out.writeFixed64NoTag(lease);
      }
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException("an array of the computed size was too small", e);
    }
    value.copyTo(encoded, headerBytes);
    return new KeyRecord(encoded, headerBytes, createRevision, modRevision, version, lease);
  }

  /** Decodes a record that is not a tombstone. The record keeps the array. */
  public static KeyRecord decode(byte[] encoded) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded);
      int flags = in.readRawByte();
      if ((flags & ~LEASED) != 0) {
        throw new StorageException(damaged(encoded));
      }
      long create = in.readUInt64();
      long mod = create + in.readUInt64();
      Revision modRevision = new Revision(mod, in.readUInt32());
      long version = in.readUInt64();
      long lease = (flags & LEASED) == 0 ? 0 : in.readFixed64();
      return new KeyRecord(encoded, in.getTotalBytesRead(), create, modRevision, version, lease);
    } catch (IOException e) {
      throw new StorageException(damaged(encoded), e);
    }
  }

  private static String damaged(byte[] encoded) {
    return "a stored record of " + encoded.length + " bytes is damaged";
  }

  /** Returns the encoded tombstone, which VERSIONS holds at the revision of a delete. */
  static byte[] tombstone() {
    return new byte[] {TOMBSTONE_FLAGS};
  }

  public static boolean isTombstone(byte[] encoded) {
    return encoded.length == 1 && encoded[0] == TOMBSTONE_FLAGS;
  }

  /** Returns the encoded form. The array must not be changed. */
  byte[] encoded() {
    return encoded;
  }

  /** Returns the encoded form of this record with an empty value. */
  public byte[] metadata() {
    return Arrays.copyOf(encoded, valueOffset);
  }

  public long createRevision() {
    return createRevision;
  }

  public Revision modRevision() {
    return modRevision;
  }

  /** Returns the number of puts since the key was created. */
  public long version() {
    return version;
  }

  long lease() {
    return lease;
  }

  /** Returns the size of the value as clients see it. The record must have been read whole. */
  public int valueLength() {
    return encoded.length - valueOffset;
  }

  /** Returns the value, which shares the array of the record. */
  public ByteString value() {
    return UnsafeByteOperations.unsafeWrap(encoded, valueOffset, encoded.length - valueOffset);
  }

  /** Returns the record as an entry for clients. */
  public KeyValue toKeyValue(ByteString key) {
    return metadata(key).setValue(value()).build();
  }

  /** Returns the record without its value, as an entry for clients that request keys only. */
  public KeyValue toKeyOnly(ByteString key) {
    return metadata(key).build();
  }

  private KeyValue.Builder metadata(ByteString key) {
    return KeyValue.newBuilder()
        .setKey(key)
        .setCreateRevision(createRevision)
        .setModRevision(modRevision.main())
        .setVersion(version)
        .setLease(lease);
  }
}
