package io.metastore.bench.load;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Function from a key to a value.
 *
 * <p>So a stored value can be checked with the key alone, and a log of acknowledged keys is enough
 * to check a server after a crash.
 *
 * @param size least length of a value in bytes
 * @param sizeMax greatest length; the lengths between are equally frequent
 * @param compressible whether random bytes take turns with zeros, so that they compress to half
 */
public record Values(int size, int sizeMax, boolean compressible) {
  private static final int RUN_BYTES = 64;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Creates a function whose values have one length. */
  public Values(int size, boolean compressible) {
    this(size, size, compressible);
  }

  /** Returns the value of a key, in a new array. */
  byte[] of(byte[] key) {
    byte[] value = of(key, size + Math.floorMod(seed(key), sizeMax - size + 1));
    if (compressible) {
      for (int i = RUN_BYTES; i < value.length; i += 2 * RUN_BYTES) {
        Arrays.fill(value, i, Math.min(i + RUN_BYTES, value.length), (byte) 0);
      }
    }
    return value;
  }

  /** Returns a value of a key that cannot be compressed, in a new array. */
  static byte[] of(byte[] key, int size) {
    long state = seed(key);
    byte[] value = new byte[size];
    int i = 0;
    for (; i + Long.BYTES <= size; i += Long.BYTES) {
      state = KeySequence.mix(state + i + 1);
      LONGS.set(value, i, state);
    }
    for (; i < size; i++) {
      state = KeySequence.mix(state + i + 1);
      value[i] = (byte) state;
    }
    return value;
  }

  private static long seed(byte[] key) {
    long state = 0;
    for (byte b : key) {
      state = KeySequence.mix(state + b + 1);
    }
    return state;
  }
}
