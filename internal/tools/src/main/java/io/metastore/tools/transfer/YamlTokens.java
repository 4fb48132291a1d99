package io.metastore.tools.transfer;

import io.metastore.tools.terminal.SafeText;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.LoadSettingsBuilder;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** Tokens of YAML. The documents of a file follow each other. */
final class YamlTokens implements FileTokens {
  private static final String TAGS = "tag:yaml.org,2002:";
  private static final Set<String> TEXT_TAGS =
      Set.of(TAGS + "str", TAGS + "int", TAGS + "float", TAGS + "bool", TAGS + "timestamp");

  /** Finds a character that looks like a space, at a place where YAML would pass over a space. */
  private static final Pattern FALSE_SPACE =
      Pattern.compile("(^-?|:|(?=.$))[\\p{Z}\\u200B\\uFEFF&&[^ ]]", Pattern.DOTALL);

  private final SavedText text;
  private final Parser parser;
  private long line = 1;

  YamlTokens(SavedText text) {
    this.text = text;
    LoadSettings settings = settings().build();
    parser = new ParserImpl(settings, new StreamReader(settings, text));
  }

  /**
   * SavedText bounds the size of a token. The scanner copies a token for each piece that it reads.
   */
  static LoadSettingsBuilder settings() {
    return LoadSettings.builder()
        .setCodePointLimit(Integer.MAX_VALUE)
        .setBufferSize(SavedText.PIECE_CHARS);
  }

  @Override
  public Token next() {
    try {
      while (parser.hasNext()) {
        Event event = parser.next();
        line = event.getStartMark().map(mark -> mark.getLine() + 1L).orElse(line);
        text.tokenRead(line);
        switch (event.getEventId()) {
          case SequenceStart, MappingStart -> {
            return collection((CollectionStartEvent) event);
          }
          case SequenceEnd, MappingEnd -> {
            return new Token(Kind.CLOSE, "", line);
          }
          case Scalar -> {
            return scalar((ScalarEvent) event);
          }
          case Alias ->
              throw text.mistake(line, "aliases are not supported: write the value, in quotes");
          default -> {}
        }
      }
      return new Token(Kind.END_OF_FILE, "", line);
    } catch (MarkedYamlEngineException e) {
      long at = e.getProblemMark().map(mark -> mark.getLine() + 1L).orElse(line);
      long start = e.getContextMark().map(mark -> mark.getLine() + 1L).orElse(at);
      String context = start == at ? "" : ", " + e.getContext() + " from line " + start;
      throw text.mistake(at, "is not YAML: " + e.getProblem() + context + text.invisibleHint());
    } catch (ReaderException e) {
      throw text.mistake(
          "has the control character U+%04X: save the file as UTF-8, or write an escape in quotes"
              .formatted(e.getCodePoint()));
    } catch (YamlEngineException | IllegalArgumentException e) {
      // The second is the library's answer to some escapes.
      throw text.mistake(line, "is not YAML: " + e.getMessage());
    }
  }

  private Token collection(CollectionStartEvent event) {
    return new Token(
        event.getEventId() == Event.ID.SequenceStart ? Kind.LIST : Kind.MAPPING, "", line);
  }

  private Token scalar(ScalarEvent event) {
    String tag = event.getTag().orElse(TAGS + "str");
    if (tag.equals(TAGS + "binary")) {
      return new Token(Kind.BASE64, event.getValue(), line);
    }
    if (!TEXT_TAGS.contains(tag) || event.getAnchor().isPresent()) {
      throw text.mistake(line, "a value that begins with ! or & needs quotes");
    }
    Matcher space = FALSE_SPACE.matcher(event.getValue());
    if (event.isPlain() && space.find()) {
      throw text.mistake(
          line,
          "has %s: replace it by a space, or put the text in quotes"
              .formatted(SafeText.invisibleIn(space.group()).orElseThrow()));
    }
    boolean quoted =
        event.getScalarStyle() == ScalarStyle.SINGLE_QUOTED
            || event.getScalarStyle() == ScalarStyle.DOUBLE_QUOTED;
    return new Token(
        event.getValue().isEmpty() && !quoted ? Kind.MISSING : Kind.TEXT, event.getValue(), line);
  }
}
