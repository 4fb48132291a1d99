package io.metastore.client;

import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Store in memory for all tests of a class. Each test finds it without keys and leases. */
final class SharedStore implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  // Written before the first test of the class.
  private volatile Optional<Metastore> opened = Optional.empty();

  Metastore store() {
    return opened.orElseThrow();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    opened = Optional.of(Patient.inMemory().open());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Metastore store = store();
    store.leases().forEach(store::revokeLease);
    store.delete(Delete.of(Keys.all()));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    opened.ifPresent(Metastore::close);
  }
}
