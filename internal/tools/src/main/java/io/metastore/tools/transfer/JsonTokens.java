package io.metastore.tools.transfer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;

/** Tokens of JSON. */
final class JsonTokens implements FileTokens {
  // SavedText bounds the size of a token.
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private final SavedText text;
  private final JsonParser parser;

  JsonTokens(SavedText text) throws IOException {
    this.text = text;
    parser = FACTORY.createParser(text);
  }

  @Override
  public Token next() throws IOException {
    try {
      JsonToken token = parser.nextToken();
      long line = parser.currentTokenLocation().getLineNr();
      text.tokenRead(line);
      return switch (token) {
        case null -> new Token(Kind.END_OF_FILE, "", line);
        case START_ARRAY -> new Token(Kind.LIST, "", line);
        case START_OBJECT -> new Token(Kind.MAPPING, "", line);
        case END_ARRAY, END_OBJECT -> new Token(Kind.CLOSE, "", line);
        case VALUE_NULL -> new Token(Kind.NULL, "null", line);
        default -> new Token(Kind.TEXT, parser.getText(), line);
      };
    } catch (JsonProcessingException e) {
      // Without the hints for programmers that follow the reason.
      String reason =
          e.getOriginalMessage().replaceFirst("(?s) \\((start marker|for \\w+ starting) at.*", "");
      throw text.mistake(parser.currentLocation().getLineNr(), "is not JSON: " + reason);
    }
  }
}
