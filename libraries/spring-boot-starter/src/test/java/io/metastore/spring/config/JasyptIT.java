package io.metastore.spring.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import io.metastore.api.Metastore;
import io.metastore.spring.Applications;
import io.metastore.spring.config.ImportsIT.Database;
import io.metastore.spring.store.EarlyStore;
import io.metastore.testkit.Await;
import org.junit.jupiter.api.Test;
import org.springframework.test.util.ReflectionTestUtils;

/** Values that Jasypt decrypts. Each version of Boot has its own version of Jasypt. */
final class JasyptIT {
  private static final String PASSWORD = "/config/application/db.password";

  @EnableEncryptableProperties
  static class Application extends ImportsIT.Application {}

  @Test
  void valuesOfAChangeAreDecryptedAndADamagedOneIsRefused() {
    try (var context =
        Applications.run(
            Application.class,
            "spring.config.import=metastore:",
            "metastore.embedded.storage=memory",
            "jasypt.encryptor.password=key")) {
      Metastore store = EarlyStore.of(context).orElseThrow();
      ImportedConfiguration imports = context.getBean(ImportedConfiguration.class);
      Database database = context.getBean(Database.class);
      // The two versions have different types for it.
      Object encryptor = context.getBean("lazyJasyptStringEncryptor");
      String cipher = ReflectionTestUtils.invokeMethod(encryptor, "encrypt", "secret");
      store.put(PASSWORD, "ENC(" + cipher + ")");
      Await.until("the password", () -> imports.applied() == 1);
      assertEquals("secret", database.getPassword());
      store.put("/config/application/other", "1");
      Await.until("another change", () -> imports.applied() == 2);
      assertEquals("secret", context.getEnvironment().getProperty("db.password"));

      store.put(PASSWORD, "ENC(damaged)");
      Await.until("a problem", () -> !imports.problems().isEmpty());
      String problem = imports.problems().getFirst();
      assertEquals("db.password", problem.substring(0, problem.indexOf(' ')));
      assertFalse(problem.contains("damaged"), problem);
      assertEquals("secret", database.getPassword());
    }
  }
}
