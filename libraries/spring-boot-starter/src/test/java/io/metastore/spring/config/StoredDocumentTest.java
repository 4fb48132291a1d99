package io.metastore.spring.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.spring.store.SetupException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** Values of keys as properties. */
@Tag("long")
final class StoredDocumentTest {
  private static KeyValue entry(String key, Object value) {
    Bytes bytes = value instanceof byte[] raw ? Bytes.copyOf(raw) : Bytes.of(value.toString());
    return new KeyValue(Bytes.of("/config/" + key), bytes, 1, 1, 1, 0);
  }

  private static Map<String, String> read(String key, Object document) {
    return texts(StoredDocument.parts(entry(key, document)).getFirst());
  }

  private static Map<String, String> single(String name, String value) {
    return texts(
        StoredDocument.ofSingleKeys("/config/shop/", List.of(entry("shop/" + name, value))));
  }

  private static Map<String, String> texts(PropertySource<?> source) {
    Map<String, String> values = new TreeMap<>();
    ((MapPropertySource) source)
        .getSource()
        .forEach((name, value) -> values.put(name, value.toString()));
    return values;
  }

  @Test
  void slashesOutsideOfBracketsSeparateTheNameOfASingleProperty() {
    assertEquals(Map.of("e.f[g/h]", "5"), single("e/f[g/h]", "5"));
  }

  @Test
  void singleLineLosesTheBlankLinesAroundItAndALongerTextStays() {
    for (String saved :
        List.of("%s", "%s\n", "%s\n\n", "%s\r\n\r\n", "\n%s\n \t\n", "\uFEFF%s\r")) {
      assertEquals(Map.of("a", " se cret "), single("a", saved.formatted(" se cret ")));
    }
    assertEquals(Map.of("a", ""), single("a", "\n\n"));
    assertEquals(Map.of("a", "one\n\ntwo\n"), single("a", "one\n\ntwo\n"));
  }

  @Test
  void encodingsAndLineEndsOfOtherSystemsGiveTheSameProperties() {
    Map<String, String> clean = Map.of("a", "Grüße 😀", "b", "C:\\Ü");
    String properties = "a=Grüße 😀\r\nb=C:\\\\Ü\r\n";
    String yaml = "a: Grüße 😀\r\nb: C:\\Ü\r\n";
    assertEquals(clean, read("shop.properties", "\uFEFF" + properties));
    assertEquals(clean, read("shop.properties", properties.getBytes(UTF_16)));
    assertEquals(clean, read("shop.yaml", "\uFEFF" + yaml));
  }

  @Test
  void malformedDocumentIsNamedButNotQuoted() {
    assertRefused("line 2", "a: 1\n\tpassword: SECRET");
    assertRefused("undefined alias", "password: *SECRET");
    assertRefused("tag", "password: !SECRET x");
    assertRefused("'name: value'", "password=SECRET");
    assertRefused("UTF-8", "a: Grüße".getBytes(ISO_8859_1));
  }

  private static void assertRefused(String reason, Object document) {
    String message =
        assertThrows(SetupException.class, () -> read("shop.yaml", document)).description();
    assertTrue(message.contains("/config/shop.yaml") && message.contains(reason), message);
    assertFalse(message.contains("SECRET"), message);
  }

  @Test
  void locationIsAFolderOrADocument() {
    assertThrows(SetupException.class, () -> ConfigImport.of("/config", true));
    assertThrows(SetupException.class, () -> ConfigImport.of("//127.0.0.1:2379/", true));
  }
}
