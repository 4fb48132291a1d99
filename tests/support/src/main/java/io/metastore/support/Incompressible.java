package io.metastore.support;

import java.util.Base64;
import java.util.Random;

/**
 * Values that keep their size in the log and in the store. A member packs large values, so a
 * repeated character fills neither.
 */
public final class Incompressible {
  private Incompressible() {}

  /** Returns the same random bytes at each call. */
  public static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  /** Returns the same random ASCII text at each call. */
  public static String text(int length) {
    return Base64.getEncoder().encodeToString(bytes(length)).substring(0, length);
  }
}
