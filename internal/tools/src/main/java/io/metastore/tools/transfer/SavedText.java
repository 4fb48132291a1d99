package io.metastore.tools.transfer;

import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Reader of a text file as editors save it: UTF-8, or UTF-16 with a byte order mark. Other bytes
 * are refused, because a replacement would change the data silently.
 */
public final class SavedText extends Reader {
  /** Size of the pieces in which a parser should read. */
  static final int PIECE_CHARS = 1 << 16;

  private final Reader text;
  private final String name;
  private final long tokenCharsMax;
  private long tokenLine = 1;
  private long tokenStart;
  private long charsRead;
  private String lastPiece = "";

  /**
   * Creates the reader of a stream, which stays open.
   *
   * @param name the file's name in messages
   * @param tokenCharsMax most characters that are read between two calls of {@link #tokenRead}
   */
  public SavedText(InputStream bytes, String name, long tokenCharsMax) {
    this.text = new YamlUnicodeReader(bytes);
    this.name = name;
    this.tokenCharsMax = tokenCharsMax;
  }

  /** Returns the failure for a mistake in a line of this file. */
  CommandFailure mistake(long at, String reason) {
    return new CommandFailure(ExitCodes.DATA, name + ":" + at + ": " + reason);
  }

  /** Returns the failure for a mistake whose line is unknown. */
  CommandFailure mistake(String reason) {
    return new CommandFailure(ExitCodes.DATA, name + ": " + reason);
  }

  /** Returns the end of a syntax error, which names an invisible character near it, if any. */
  String invisibleHint() {
    return SafeText.invisibleHint(lastPiece);
  }

  /** Notes that the parser has finished a token in a line. */
  void tokenRead(long at) {
    tokenLine = at;
    tokenStart = charsRead;
  }

  long charsRead() {
    return charsRead;
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    int count;
    try {
      count = text.read(target, offset, length);
    } catch (CharacterCodingException e) {
      throw mistake("is not UTF-8, or is cut off within a character: save the file as UTF-8");
    }
    if (count > 0) {
      charsRead += count;
      lastPiece = new String(target, offset, count);
    }
    if (charsRead - tokenStart > tokenCharsMax) {
      throw mistake(tokenLine, "the text from here on is too long: is a quote not closed?");
    }
    return count;
  }

  @Override
  public void close() {
    // The file belongs to the caller, who may read it again.
  }
}
