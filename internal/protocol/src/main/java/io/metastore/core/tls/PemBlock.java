package io.metastore.core.tls;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/**
 * Block of a PEM file: Base64 between a line {@code -----BEGIN type-----} and a line {@code
 * -----END type-----}. Text outside of blocks is a comment, and so is a block that begins after a
 * {@code #}.
 *
 * @param type such as {@code CERTIFICATE}
 * @param encrypted true if the content has a password
 * @param content decoded content
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PemBlock(String type, boolean encrypted, byte[] content) {
  private static final String BEGIN = "-----BEGIN ";
  private static final String DASHES = "-----";

  /**
   * Returns the blocks in a text. As in Go, those that have no end or are not Base64 are left out.
   *
   * @param file name of the file for errors
   * @param damaged gets the reason for each block that is left out
   */
  static List<PemBlock> parse(Path file, String text, Consumer<TlsException> damaged) {
    List<PemBlock> blocks = new ArrayList<>();
    int begin = text.indexOf(BEGIN);
    while (begin >= 0) {
      int next = text.indexOf(BEGIN, begin + BEGIN.length());
      String lineStart = text.substring(text.lastIndexOf('\n', begin) + 1, begin);
      if (!lineStart.strip().startsWith("#")) {
        try {
          blocks.add(first(file, text.substring(begin, next < 0 ? text.length() : next)));
        } catch (TlsException e) {
          damaged.accept(e);
        }
      }
      begin = next;
    }
    return blocks;
  }

  /** Returns the block with which a text begins. */
  private static PemBlock first(Path file, String text) throws TlsException {
    int typeEnd = text.indexOf(DASHES, BEGIN.length());
    String type = typeEnd < 0 ? "" : text.substring(BEGIN.length(), typeEnd);
    int body = typeEnd + DASHES.length();
    int end = text.indexOf("-----END " + type + DASHES, body);
    if (typeEnd < 0 || end < 0) {
      throw new TlsException(
          file, "has a truncated block: there is no END line for " + BEGIN + type + DASHES);
    }
    return block(file, type, text.substring(body, end));
  }

  private static PemBlock block(Path file, String type, String body) throws TlsException {
    // Older formats begin with headers, such as "Proc-Type: 4,ENCRYPTED", and an empty line.
    int headersEnd = Math.max(body.lastIndexOf("\n\n"), body.lastIndexOf("\n\r\n"));
    boolean headers = headersEnd > 0 && body.lastIndexOf(':', headersEnd) > 0;
    boolean encrypted = type.startsWith("ENCRYPTED ") || (headers && body.contains("ENCRYPTED"));
    String base64 = (headers ? body.substring(headersEnd) : body).replaceAll("\\s", "");
    try {
      return new PemBlock(type, encrypted, Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new TlsException(file, "has a damaged block, " + type + ": " + e.getMessage());
    }
  }
}
