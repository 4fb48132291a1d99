package io.metastore.protocol.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * JSON documents of one line, written by Jackson. Thread-safe.
 *
 * <p>Control characters, Unicode's line separators and surrogates are escaped. So a document stays
 * one line for every reader, and a lone surrogate survives the conversion to UTF-8. So are
 * invisible characters, some of which reverse the direction of the text after them.
 */
public final class JsonText {
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder().characterEscapes(new Escapes()).build();

  private JsonText() {}

  /** Writer of a document's value. */
  @FunctionalInterface
  public interface Content {
    /** Writes to a generator, which stays open. */
    void write(JsonGenerator json) throws IOException;
  }

  /** Returns a document without white space. */
  public static String of(Content value) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      value.write(json);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to a string", e);
    }
    return text.toString();
  }

  /** Returns an object without white space. The content writes the object's fields. */
  public static String object(Content fields) {
    return of(
        json -> {
          json.writeStartObject();
          fields.write(json);
          json.writeEndObject();
        });
  }

  /** Returns a document with a space after each comma and colon, for people. */
  public static String spaced(Content value) {
    return of(json -> value.write(json.setPrettyPrinter(new Spaces())));
  }

  /** Returns a string in quotes. */
  public static String quote(String text) {
    return of(json -> json.writeString(text));
  }

  /** Writes a field with an array of strings. */
  public static void writeStrings(JsonGenerator json, String name, List<String> texts)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (String text : texts) {
      json.writeString(text);
    }
    json.writeEndArray();
  }

  /** Escapes by code, in lower case. Only tab and line ends have a letter. */
  private static final class Escapes extends CharacterEscapes {
    private static final long serialVersionUID = 1L;

    private final int[] ascii = standardAsciiEscapesForJSON();

    Escapes() {
      for (char c = 0; c < ascii.length; c++) {
        if (Character.isISOControl(c) && c != '\t' && c != '\n' && c != '\r') {
          ascii[c] = ESCAPE_CUSTOM;
        }
      }
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return ascii;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int code) {
      char c = (char) code;
      boolean invisible = Character.isISOControl(c) || Character.getType(c) == Character.FORMAT;
      return invisible || Character.isSurrogate(c) || c == '\u2028' || c == '\u2029'
          ? new SerializedString("\\u" + HexFormat.of().toHexDigits(c))
          : null;
    }
  }

  /** Separators with a space. */
  private static final class Spaces extends MinimalPrettyPrinter {
    private static final long serialVersionUID = 1L;

    @Override
    public void writeObjectFieldValueSeparator(JsonGenerator json) throws IOException {
      json.writeRaw(": ");
    }

    @Override
    public void writeObjectEntrySeparator(JsonGenerator json) throws IOException {
      json.writeRaw(", ");
    }

    @Override
    public void writeArrayValueSeparator(JsonGenerator json) throws IOException {
      json.writeRaw(", ");
    }
  }
}
