package io.metastore.backup.file;

import io.metastore.backup.BackupException;
import io.metastore.backup.location.Location;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** First line of a file, with the name and the version of its format. Stateless. */
final class FirstLine {
  private static final Pattern NEWER =
      Pattern.compile("(\\D+ )([2-9]|[1-9]\\d+)\n(?:release=(\\p{Graph}+)\n)?");
  private static final int NEWER_BYTES_MAX = 128;

  private FirstLine() {}

  /**
   * Reads the line. Returns false if the file begins with something else.
   *
   * @param expected the line of version 1
   * @throws BackupException if the line has a later version
   */
  static boolean read(Location file, InputStream in, byte[] expected) throws IOException {
    byte[] start = in.readNBytes(expected.length);
    if (Arrays.equals(start, expected)) {
      return true;
    }
    Matcher newer = NEWER.matcher(text(start) + text(in.readNBytes(NEWER_BYTES_MAX)));
    if (newer.lookingAt() && text(expected).equals(newer.group(1) + "1\n")) {
      String release = newer.group(3);
      throw BackupException.newerFormat(
          "%s has format %s of a newer release, which this one does not read: use %s"
              .formatted(
                  file,
                  newer.group(2),
                  release == null
                      ? "the one that wrote it"
                      : "MetaStore " + release + " or later"));
    }
    return false;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
