package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.StorageException;
import io.metastore.core.message.KeyValue;
import io.metastore.core.value.PackedValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Version of a key. CURRENT holds the newest one; when it is overwritten, it moves to VERSIONS.
 *
 * <p>The encoded form is a flag byte, the numbers as varints, the lease if there is one, and the
 * value up to the end. In a young store a value has 6 bytes in front of it. A tombstone is a flag
 * byte alone.
 *
 * <p>A <em>header</em> is a record whose value is {@linkplain SeparateValues separate}. It has the
 * value's length, as a varint, and its checksum in the place of the value.
 *
 * <p>Immutable; it shares the array from which it was decoded.
 */
public final class KeyRecord {
  /** Largest size of a header: flags, three varint64, two varint32, the lease, the checksum. */
  static final int METADATA_BYTES_MAX = 1 + 3 * 10 + 2 * 5 + Long.BYTES + Integer.BYTES;

  private static final int LEASED = 1;
  private static final int SEPARATE = 2;
  private static final byte TOMBSTONE_FLAGS = (byte) 0x80;

  private final byte[] encoded;
  private final int valueOffset;
  private final long createRevision;
  private final Revision modRevision;
  private final long version;
  private final long lease;
  private final int valueLength;

  private KeyRecord(
      byte[] encoded,
      int valueOffset,
      long createRevision,
      Revision modRevision,
      long version,
      long lease,
      int valueLength) {
    this.encoded = encoded;
    this.valueOffset = valueOffset;
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.version = version;
    this.lease = lease;
    this.valueLength = valueLength;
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
    return new KeyRecord(
        encoded, headerBytes, createRevision, modRevision, version, lease, value.size());
  }

  /** Returns the header of this version, for a value that is stored separately. */
  KeyRecord toHeader(PackedValue value) {
    int lengthBytes = CodedOutputStream.computeUInt32SizeNoTag(value.length());
    byte[] header = Arrays.copyOf(encoded, valueOffset + lengthBytes + Integer.BYTES);
    header[0] |= SEPARATE;
    try {
      CodedOutputStream out =
          CodedOutputStream.newInstance(header, valueOffset, header.length - valueOffset);
      out.writeUInt32NoTag(value.length());
      out.writeFixed32NoTag(value.checksum());
    } catch (IOException e) {
      throw new UncheckedIOException("an array of the computed size was too small", e);
    }
    return new KeyRecord(
        header, valueOffset, createRevision, modRevision, version, lease, value.length());
  }

  /** Returns this version with a value inside. */
  KeyRecord with(ByteString value) {
    return of(createRevision, modRevision, version, lease, value);
  }

  /** Decodes a record that is not a tombstone. The record keeps the array. */
  public static KeyRecord decode(byte[] encoded) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(encoded);
      int flags = in.readRawByte();
      if ((flags & ~(LEASED | SEPARATE)) != 0) {
        throw new StorageException(damaged(encoded));
      }
      long create = in.readUInt64();
      long mod = create + in.readUInt64();
      Revision modRevision = new Revision(mod, in.readUInt32());
      long version = in.readUInt64();
      long lease = (flags & LEASED) == 0 ? 0 : in.readFixed64();
      int offset = in.getTotalBytesRead();
      int length = encoded.length - offset;
      if ((flags & SEPARATE) != 0) {
        length = in.readUInt32();
        if (length < 0 || in.getTotalBytesRead() + Integer.BYTES != encoded.length) {
          throw new StorageException(damaged(encoded));
        }
      }
      return new KeyRecord(encoded, offset, create, modRevision, version, lease, length);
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
    byte[] metadata = Arrays.copyOf(encoded, valueOffset);
    metadata[0] &= LEASED;
    return metadata;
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

  public long lease() {
    return lease;
  }

  /** Returns true if the value is in VALUES, and not in this record. */
  public boolean isHeader() {
    return isHeader(encoded);
  }

  /** Returns true if a row of CURRENT or VERSIONS, or its beginning, is a header. */
  public static boolean isHeader(byte[] encoded) {
    return encoded.length > 0 && (encoded[0] & SEPARATE) != 0;
  }

  /** Returns the size of the value as clients see it. The record must have been read whole. */
  public int valueLength() {
    return valueLength;
  }

  /**
   * Returns the size of the value in the row at a cursor of CURRENT or VERSIONS, as clients see it.
   * It is 0 for a tombstone. No value is copied or loaded.
   */
  public static int valueLength(Cursor row) {
    byte[] start = RecordPart.METADATA.read(row);
    if (isTombstone(start)) {
      return 0;
    }
    KeyRecord record = decode(start);
    return record.isHeader() ? record.valueLength : row.valueLength() - record.valueOffset;
  }

  /** Returns the checksum in a header. */
  int checksum() {
    return ByteBuffer.wrap(encoded)
        .order(ByteOrder.LITTLE_ENDIAN)
        .getInt(encoded.length - Integer.BYTES);
  }

  /** Returns the value of a record that is no header. It shares the array of the record. */
  public ByteString value() {
    if (isHeader()) {
      throw new IllegalStateException("the value of " + modRevision + " is not in its record");
    }
    return UnsafeByteOperations.unsafeWrap(encoded, valueOffset, encoded.length - valueOffset);
  }

  /** Returns a record that is no header as an entry for clients. */
  public KeyValue toKeyValue(ByteString key) {
    return toKeyValue(key, value());
  }

  /** Returns the record and its value as an entry for clients. */
  KeyValue toKeyValue(ByteString key, ByteString value) {
    return metadata(key).setValue(value).build();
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
