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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Keys and documents as the properties of the application "shop" with the profile "prod". */
@Tag("long")
final class LayeredPropertiesTest {
  private static Map<String, String> read(String location, Object... keysAndValues) {
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(new MapPropertySource("test", Map.of("spring.application.name", "shop")));
    environment.setActiveProfiles("prod");
    List<KeyValue> entries = new ArrayList<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      Object value = keysAndValues[i + 1];
      Bytes bytes = value instanceof byte[] raw ? Bytes.copyOf(raw) : Bytes.of(value.toString());
      entries.add(new KeyValue(Bytes.of("/config/" + keysAndValues[i]), bytes, 1, 1, 1, 0));
    }
    ConfigImport parsed = ConfigImport.of(ConfigDataLocation.of("metastore:" + location));
    Map<String, String> values = new TreeMap<>();
    LayeredProperties.of(parsed, entries, environment)
        .values()
        .forEach((name, value) -> values.put(name, value.toString()));
    return values;
  }

  @Test
  void profilesOverrideTheNameAndSingleKeysOverrideDocuments() {
    assertEquals(
        Map.of("a", "1", "b", "2", "c", "3", "d", "4", "e.f[g/h]", "5"),
        read(
            "",
            "application.yaml",
            "{a: 1, b: 1, c: 1, d: 1}",
            "shop.properties",
            "b=2\nc=2\nd=2",
            "application-prod.yml",
            "{c: 3, d: 3}",
            "shop-prod.yaml",
            "d: 0",
            "shop-prod/d",
            "4\n",
            "shop/e/f[g/h]",
            "5",
            "shop-test/a",
            "no",
            "shopping/a",
            "no",
            "other.yaml",
            "["));
  }

  @Test
  void listsAreReplacedMapsAreMergedAndSpellingsAreEqual() {
    assertEquals(
        Map.of("l[0]", "c", "m[404]", "x", "m[500]", "y", "maxSize", "2", "n", "z"),
        read(
            "",
            "application.yaml",
            "{l: [a, b], m: {404: x}, max-size: 1, n: [a]}",
            "shop.yaml",
            "{l: [c], m: {500: y}, maxSize: 2, n: z}"));
  }

  @Test
  void documentLocationReadsItsActivePartsAndProfilesOnly() {
    String on = "\n---\nspring.config.activate.on-profile: ";
    assertEquals(
        Map.of("a", "2", "b", "4"),
        read(
            "/config/db.yaml",
            "db.yaml",
            "a: 1\nmetastore.enabled: false" + on + "prod\na: 2" + on + "'!prod'\na: 3",
            "db-prod.yaml",
            "b: 4",
            "db.properties",
            "a=no"));
  }

  @Test
  void encodingsAndLineEndsOfOtherSystemsGiveTheSameProperties() {
    Map<String, String> clean = Map.of("a", "Grüße 😀", "b", "C:\\Ü");
    String properties = "a=Grüße 😀\r\nb=C:\\\\Ü\r\n";
    String yaml = "a: Grüße 😀\r\nb: C:\\Ü\r\n";
    assertEquals(clean, read("", "shop.properties", "\uFEFF" + properties));
    assertEquals(clean, read("", "shop.properties", properties.getBytes(UTF_16)));
    assertEquals(clean, read("", "shop.yaml", "\uFEFF" + yaml));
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
        assertThrows(SetupException.class, () -> read("", "shop.yaml", document)).description();
    assertTrue(message.contains("/config/shop.yaml") && message.contains(reason), message);
    assertFalse(message.contains("SECRET"), message);
  }

  @Test
  void locationIsAFolderOrADocument() {
    assertThrows(SetupException.class, () -> read("/config"));
    assertThrows(SetupException.class, () -> read("//127.0.0.1:2379/"));
  }
}
