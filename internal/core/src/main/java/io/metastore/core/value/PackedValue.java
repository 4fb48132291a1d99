package io.metastore.core.value;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.api.storage.StorageException;
import java.util.zip.CRC32C;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/**
 * A large value, compressed if that pays. Two releases may pack one value into different bytes, so
 * nothing that members compare may depend on {@code codec} or {@code bytes}.
 *
 * @param length of the unpacked value, by which all limits and accounts go
 * @param checksum CRC32C of the unpacked value
 */
public record PackedValue(Codec codec, int length, int checksum, ByteString bytes) {
  /** A shorter value is not packed. It compresses better in a block, with its neighbours. */
  public static final int LENGTH_MIN = 4 << 10;

  /** No block of LZ4 unpacks to more than this many times its size. */
  private static final long LZ4_RATIO_MAX = 255;

  /** Plain Java with checked bounds: it needs neither a native library nor {@code Unsafe}. */
  private static final LZ4Factory LZ4 = LZ4Factory.safeInstance();

  /** How the bytes are made from the value. */
  public enum Codec {
    /** The bytes are the value, which does not shrink. */
    NONE(0),

    /** The bytes are one block of LZ4. */
    LZ4(1);

    private final int number;

    Codec(int number) {
      this.number = number;
    }

    /** Returns the number under which this codec is stored and sent. */
    public int number() {
      return number;
    }

    /**
     * Returns the codec with a stored number.
     *
     * @throws StorageException that reports damage, if there is none
     */
    public static Codec of(int number) {
      return switch (number) {
        case 0 -> NONE;
        case 1 -> LZ4;
        default -> throw damage("has the unknown codec " + number, null);
      };
    }
  }

  /**
   * Checks that the bytes can have the length, so that a damaged length allocates no huge array.
   *
   * @throws StorageException that reports damage, if they cannot
   */
  public PackedValue {
    boolean possible =
        switch (codec) {
          case NONE -> length == bytes.size();
          case LZ4 -> length >= 0 && length <= LZ4_RATIO_MAX * bytes.size();
        };
    if (!possible) {
      throw damage("of %d bytes states a length of %d".formatted(bytes.size(), length), null);
    }
  }

  /** Returns true if a value of this length is to be packed. */
  public static boolean isLarge(int length) {
    return length >= LENGTH_MIN;
  }

  /** Packs a value. It stays as it is unless compression saves an eighth. */
  public static PackedValue pack(ByteString value) {
    byte[] plain = value.toByteArray();
    int length = plain.length;
    int checksum = checksumOf(plain, 0);
    byte[] block = new byte[LZ4.fastCompressor().maxCompressedLength(length)];
    int size = LZ4.fastCompressor().compress(plain, block);
    return size < length - length / 8
        ? new PackedValue(Codec.LZ4, length, checksum, ByteString.copyFrom(block, 0, size))
        : new PackedValue(Codec.NONE, length, checksum, value);
  }

  /**
   * Returns the value. Each call unpacks it again, and never beyond its stated length.
   *
   * @throws StorageException that reports damage, if the result has another length or checksum
   */
  public ByteString unpack() {
    if (codec == Codec.NONE) {
      requireChecksum(checksumOf(bytes));
      return bytes;
    }
    return unpack(bytes.toByteArray(), 0);
  }

  /** Unpacks the end of an array without copying it first. The value may share the array. */
  public static ByteString unpack(Codec codec, int length, int checksum, byte[] from, int offset) {
    ByteString bytes = UnsafeByteOperations.unsafeWrap(from, offset, from.length - offset);
    return new PackedValue(codec, length, checksum, bytes).unpack(from, offset);
  }

  private ByteString unpack(byte[] from, int offset) {
    byte[] value = codec == Codec.NONE ? from : decompress(from, offset);
    int start = value.length - length;
    requireChecksum(checksumOf(value, start));
    return UnsafeByteOperations.unsafeWrap(value, start, length);
  }

  private void requireChecksum(int found) {
    if (found != checksum) {
      throw damage("has the checksum %08x instead of %08x".formatted(found, checksum), null);
    }
  }

  /** Returns the CRC32C of an unpacked value. */
  public static int checksumOf(ByteString value) {
    return checksumOf(value.toByteArray(), 0);
  }

  private static int checksumOf(byte[] value, int start) {
    CRC32C crc = new CRC32C();
    crc.update(value, start, value.length - start);
    return (int) crc.getValue();
  }

  /** Leaves out the bytes, which may be a secret. */
  @Override
  public String toString() {
    return "%d bytes in %d (%s)".formatted(length, bytes.size(), codec);
  }

  private byte[] decompress(byte[] from, int offset) {
    byte[] value = new byte[length];
    int found;
    try {
      found = LZ4.safeDecompressor().decompress(from, offset, from.length - offset, value, 0);
    } catch (LZ4Exception | IndexOutOfBoundsException e) {
      throw damage("cannot be unpacked to its " + length + " bytes", e);
    }
    if (found != length) {
      throw damage("unpacks to %d bytes instead of %d".formatted(found, length), null);
    }
    return value;
  }

  private static StorageException damage(String problem, @Nullable Throwable cause) {
    return StorageException.damage("a packed value " + problem, cause);
  }
}
