package io.metastore.tools.transfer;

import java.io.Reader;
import java.util.SortedSet;
import java.util.TreeSet;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.comments.CommentType;
import org.snakeyaml.engine.v2.scanner.Scanner;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.tokens.CommentToken;
import org.snakeyaml.engine.v2.tokens.ScalarToken;
import org.snakeyaml.engine.v2.tokens.Token;

/**
 * Rule against comments of YAML that are probably meant as a part of a value, as in {@code title:
 * Issue #42} and {@code color: #ff0000}. Stateless.
 */
public final class TightComments {
  /** Reason for the refusal of such a value. */
  public static final String REFUSAL =
      "# begins a comment here: put the value in quotes, also an empty one, or a space after the #";

  private TightComments() {}

  /**
   * Returns the lines, from 1, in which a comment stands in the place of a value, or follows an
   * unquoted one without a space after its sign. The text must be valid YAML.
   */
  public static SortedSet<Integer> lines(Reader yaml) {
    LoadSettings settings = YamlTokens.settings().setParseComments(true).build();
    Scanner tokens = new ScannerImpl(settings, new StreamReader(settings, yaml));
    SortedSet<Integer> lines = new TreeSet<>();
    Token before = null;
    int afterColon = 0;
    while (tokens.hasNext()) {
      Token token = tokens.next();
      if (!(token instanceof CommentToken comment)) {
        Token.ID id = token.getTokenId();
        if (afterColon > 0 && (id == Token.ID.Key || id == Token.ID.BlockEnd)) {
          lines.add(afterColon);
        }
        afterColon = 0;
        before = token;
      } else if (before != null && comment.getCommentType() != CommentType.BLANK_LINE) {
        int line = comment.getStartMark().orElseThrow().getLine() + 1;
        if (before.getEndMark().orElseThrow().getLine() + 1 != line) {
          continue;
        }
        if (before.getTokenId() == Token.ID.Value) {
          afterColon = line;
        } else if (before instanceof ScalarToken scalar
            && scalar.isPlain()
            && comment.getValue().matches("(?s)\\S.*")) {
          lines.add(line);
        }
      }
    }
    return lines;
  }
}
