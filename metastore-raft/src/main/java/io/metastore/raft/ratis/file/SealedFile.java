package io.metastore.raft.ratis.file;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.util.AtomicFileOutputStream;

/**
 * Small file with a checksum, which is replaced atomically and durably. Ratis writes a member's
 * term and vote in the same way. Stateless.
 */
public final class SealedFile {
  private SealedFile() {}

  /**
   * Reads a file.
   *
   * @return the content; empty if the file is damaged
   * @throws IOException if the file cannot be read
   */
  public static Optional<byte[]> read(Path file) throws IOException {
    return AtomicFileOutputStream.read(file);
  }

  /**
   * Replaces a file, or creates it.
   *
   * @throws IOException if the file was not replaced; it is unchanged then
   */
  public static void write(Path file, byte[] content) throws IOException {
    try (OutputStream out = new AtomicFileOutputStream(file.toFile())) {
      out.write(content);
    }
  }

  /** Like {@link #write}, for a text. */
  public static void writeText(Path file, String text) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the text of a file, and fails if the file is damaged. */
  public static String readText(Path file) throws IOException {
    byte[] content = read(file).orElseThrow(() -> new IOException(file + " is damaged"));
    return new String(content, StandardCharsets.UTF_8);
  }
}
