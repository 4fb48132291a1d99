package io.metastore.api.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import org.junit.jupiter.api.Test;

final class KeysTextTest {
  @Test
  void selectionsAreNamedAsTheProgramHasWrittenThem() {
    assertEquals("the key /a", KeysText.of(Keys.one("/a")));
    assertEquals("the prefix /l/", KeysText.of(Keys.prefix("/l/")));
    assertEquals("the keys from a to c", KeysText.of(Keys.between("a", "c")));
    assertEquals("the keys from a", KeysText.of(new Keys.From(Bytes.of("a"))));
    assertEquals("all keys", KeysText.of(Keys.all()));
  }
}
