package io.metastore.client;

import io.metastore.api.Metastore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Contract of the API on an embedded store with the memory engine. */
final class OpenMemoryTest extends RecipeContract {
  private static Metastore opened;

  @BeforeAll
  static void open() {
    opened = Patient.inMemory().open();
  }

  @AfterAll
  static void close() {
    opened.close();
  }

  @Override
  Metastore store() {
    return opened;
  }

  @Override
  Metastore openAnother() {
    return Patient.inMemory().open();
  }
}
