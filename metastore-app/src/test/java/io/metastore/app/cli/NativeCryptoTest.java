package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.security.Provider;
import java.security.Security;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Test without the library, which only the distribution has. {@code StartCacheIT} tests with it.
 */
class NativeCryptoTest {
  @Test
  void withoutTheLibraryTheJdksProvidersRemain() {
    List<Provider> before = List.of(Security.getProviders());
    NativeCrypto.install();
    assertEquals(before, List.of(Security.getProviders()));
  }
}
