package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Contract of the API in a namespace of an embedded store. */
@Tag("long")
final class OpenNamespaceTest extends RecipeContract {
  private static Metastore opened;

  @BeforeAll
  static void open() {
    opened = Patient.inMemory().open();
  }

  @AfterAll
  static void close() {
    try (Metastore whole = opened) {
      assertEquals(
          whole.range(Range.of(Keys.prefix("/view/")).countOnly()).count(),
          whole.range(Range.of(Keys.all()).countOnly()).count(),
          "keys outside of the namespace");
    }
  }

  @Override
  Metastore store() {
    return opened.namespace("/view/");
  }

  @Override
  Metastore openAnother() {
    // Not a namespace, because the test closes it.
    return Patient.inMemory().open();
  }
}
