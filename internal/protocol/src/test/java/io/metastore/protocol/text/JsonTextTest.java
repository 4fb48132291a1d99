package io.metastore.protocol.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The exact text of documents, which scripts and log readers depend on. */
final class JsonTextTest {
  @Test
  void aStringStaysOneLineOfValidUtf8() {
    assertEquals("\"a\\\"\\\\/\\n\\r\\tä\"", JsonText.quote("a\"\\/\n\r\tä"));
    assertEquals("\"\\u0000\\u0008\\u000c\\u001b\"", JsonText.quote("\0\b\f\033"));
    assertEquals("\"\\u2028\\u2029\"", JsonText.quote("\u2028\u2029"));
    assertEquals("\"\\ud83d\\ude00 \\ud83d\"", JsonText.quote("\ud83d\ude00 \ud83d"));
  }

  @Test
  void aStringLongerThanTheBufferIsEscapedToo() {
    assertEquals(
        '"' + "ab\\u2028\\u000c".repeat(5000) + '"', JsonText.quote("ab\u2028\f".repeat(5000)));
  }

  @Test
  void onlyASpacedDocumentHasSpaces() {
    JsonText.Content fields =
        json -> {
          JsonText.writeStrings(json, "a", List.of("x", "y"));
          JsonText.writeStrings(json, "b\f", List.of());
        };
    assertEquals("{\"a\":[\"x\",\"y\"],\"b\\u000c\":[]}", JsonText.object(fields));
    assertEquals(
        "{\"a\": [\"x\", \"y\"], \"b\\u000c\": []}",
        JsonText.spaced(
            json -> {
              json.writeStartObject();
              fields.write(json);
              json.writeEndObject();
            }));
  }

  @Test
  void invisibleCharactersCannotReorderOrHideText() {
    assertEquals("\"a\\u202e\\u2066\\u200b\\u00ad\"", JsonText.quote("a\u202e\u2066\u200b\u00ad"));
  }
}
