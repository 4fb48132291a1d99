package io.metastore.core.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.StorageException;
import io.metastore.core.value.PackedValue.Codec;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class PackedValueTest {
  private final Random random = new Random(1);

  @Test
  void valueThatCompressesShrinksAndComesBack() {
    for (int length : new int[] {PackedValue.LENGTH_MIN, 65_535, 65_548, 1_500_000}) {
      for (ByteString value : new ByteString[] {halfNoise(length), zeros(length)}) {
        PackedValue packed = PackedValue.pack(value);
        assertEquals(Codec.LZ4, packed.codec());
        assertTrue(packed.bytes().size() < 0.6 * length, packed.toString());
        assertEquals(value, packed.unpack());
      }
    }
  }

  @Test
  void valueThatDoesNotShrinkIsKeptWithoutACopy() {
    ByteString value = noise(100_000);
    PackedValue packed = PackedValue.pack(value);
    assertEquals(Codec.NONE, packed.codec());
    assertSame(value, packed.unpack());
  }

  @Test
  void storedFormStaysReadable() {
    // One literal, a match of 14 bytes at distance 1, and five literals.
    ByteString block = ByteString.fromHex("1a610100506161616161");
    ByteString value = ByteString.copyFromUtf8("a".repeat(20));
    assertEquals(
        value, new PackedValue(Codec.of(1), 20, PackedValue.checksumOf(value), block).unpack());
    assertEquals(Codec.NONE, Codec.of(0));
    assertEquals(0xe3069283, PackedValue.checksumOf(ByteString.copyFromUtf8("123456789")));
  }

  @Test
  void changedByteNeverGivesAnotherValue() {
    for (ByteString value : new ByteString[] {halfNoise(4000), noise(4000)}) {
      PackedValue packed = PackedValue.pack(value);
      for (int i = 0; i < packed.bytes().size(); i++) {
        byte[] bytes = packed.bytes().toByteArray();
        bytes[i] ^= (byte) (1 + random.nextInt(255));
        PackedValue changed =
            new PackedValue(packed.codec(), 4000, packed.checksum(), ByteString.copyFrom(bytes));
        try {
          assertEquals(value, changed.unpack());
        } catch (StorageException e) {
          assertTrue(e.isDamage());
        }
      }
    }
  }

  @Test
  void wrongLengthOrCodecIsDamage() {
    PackedValue packed = PackedValue.pack(halfNoise(4000));
    for (int length : new int[] {-1, 0, 3999, 4001, Integer.MAX_VALUE}) {
      for (Codec codec : Codec.values()) {
        assertDamage(
            () -> new PackedValue(codec, length, packed.checksum(), packed.bytes()).unpack());
      }
    }
    assertDamage(() -> Codec.of(2));
  }

  private static void assertDamage(Executable action) {
    assertTrue(assertThrows(StorageException.class, action).isDamage());
  }

  private ByteString halfNoise(int length) {
    return noise(length / 2).concat(zeros(length - length / 2));
  }

  private ByteString noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static ByteString zeros(int length) {
    return ByteString.copyFrom(new byte[length]);
  }
}
